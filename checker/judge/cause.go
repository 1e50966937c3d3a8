package judge

import (
	"cmp"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// The names of findings that no check reports.
const (
	LeakCheck, LeakKind = "leaks", "leak"
	runCheck, runKind   = "run", "mismatch"
)

// InvariantCheck is the name of the check that a user supplies for an application. The reason of
// its result is the invariant's own message.
const InvariantCheck = "invariant"

// Cause is one defect that a run shows, with the violations that followed from it.
type Cause struct {
	Check, Kind string
	// Found is the violation that represents the cause.
	Found checker.Found
	// LedTo are the effects.
	LedTo []checker.Result

	// result has all violations of the cause itself.
	result checker.Result
	// whole is set if [Cause.byStep] has split this cause off from another.
	whole *Cause
	// hiddenBy is the key without an expiry under which older baselines know this cause.
	hiddenBy *Cause
}

// part is a check's result, narrowed to the violations of one severity and exemption. A key without an expiry is a
// part of its own, because the command that sets the expiry afterwards may have another bug.
type part struct {
	checker.Result
	severity checks.Severity
}

// split divides results into parts, most severe first and causes before their effects.
func split(results []checker.Result) []part {
	var parts []part
	for _, r := range results {
		if len(r.Violations) == 0 {
			parts = append(parts, part{r, SeverityOf(r.Name, checker.Found{Kind: KindOf(r)})})
		}
		start := len(parts)
		for _, v := range r.Violations {
			severity := SeverityOf(r.Name, v)
			i := slices.IndexFunc(parts[start:], func(p part) bool {
				first := p.Violations[0]
				isAlike := (first.Kind == checker.NoTTL) == (v.Kind == checker.NoTTL)
				return p.severity == severity && first.Exemption == v.Exemption && isAlike
			})
			if i < 0 {
				i, parts = len(parts)-start, append(parts, part{r, severity})
				parts[start+i].Violations, parts[start+i].Kind = nil, v.Kind
			}
			p := &parts[start+i]
			p.Violations = append(p.Violations, v)
			if v.Kind == r.Kind {
				p.Kind = r.Kind
			}
		}
	}
	slices.SortStableFunc(parts, func(a, b part) int {
		return cmp.Or(a.severity.Compare(b.severity), checks.CausesFirst(NameOf(a.Result), NameOf(b.Result)))
	})
	return parts
}

// Parts returns the violated checks, divided so that the violations of each result have one
// severity and exemption. They are ordered by severity and then by the gravity of the check.
func Parts(results []checker.Result) []checker.Result {
	var out []checker.Result
	bad := Violated(results)
	gravity := func(p part) int {
		return slices.IndexFunc(bad, func(r checker.Result) bool { return r.Name == p.Name })
	}
	for _, p := range slices.SortedStableFunc(slices.Values(split(bad)), func(a, b part) int {
		return cmp.Or(a.severity.Compare(b.severity), gravity(a)-gravity(b))
	}) {
		out = append(out, p.Result)
	}
	return out
}

// SeverityOf returns the severity of a violation. Verdicts stored by earlier releases have
// none, and get the default for their kind.
func SeverityOf(check string, v checker.Found) checks.Severity {
	switch {
	case v.Severity != "":
		return v.Severity
	case v.Kind == checker.Overrun, check == checks.Updates:
		return checks.Limit
	}
	return checks.Describe(check, cmp.Or(v.Kind, check)).Severity
}

// Causes groups the violations that a run's scenario does not expect by their cause, most
// severe first. A violation is never listed as the effect of a less severe one.
func Causes(r Run) []Cause {
	var all []Cause
	for _, p := range split(slices.DeleteFunc(Violated(r.Checks), func(c checker.Result) bool { return Met(c, r.Expected) })) {
		if i := slices.IndexFunc(all, func(c Cause) bool { return c.explains(p) }); i >= 0 {
			all[i].LedTo = append(all[i].LedTo, p.Result)
			continue
		}
		all = append(all, newCause(p))
	}
	slices.SortStableFunc(all, func(a, b Cause) int { return a.Severity().Compare(b.Severity()) })
	noteHidden(all)
	if r.Error == "" && len(r.Leaks) > 0 && (len(all) == 0 || all[0].Severity() != checks.Bug) {
		all = slices.Insert(all, 0, Cause{Check: LeakCheck, Kind: LeakKind, Found: checker.Found{Kind: LeakKind,
			Summary: "a goroutine of the lock is still running although every lease was released and every lock with a Close method was closed."}})
	}
	return all
}

// noteHidden marks the causes that were once listed as a part or an effect of a key without an expiry.
func noteHidden(all []Cause) {
	i := slices.IndexFunc(all, func(c Cause) bool { return c.Kind == checker.NoTTL })
	if i < 0 {
		return
	}
	bare := all[i]
	for n, c := range all {
		wasEffect := c.Check != checks.Ownership && checks.LeadsTo(checks.TTL, c.Name()) && !ByServers(c.Found)
		if n != i && (c.Check == checks.TTL || wasEffect) {
			all[n].hiddenBy = &bare
		}
	}
}

func newCause(p part) Cause {
	c := Cause{Check: p.Name, Kind: KindOf(p.Result), Found: Representative(p.Result), result: p.Result}
	if s := c.Found.Shown; s != nil && (s.Unrelated || !checks.Predicts(c.Kind, s.Check)) {
		// The confirmation run found a different defect than the one it was designed for.
		c.Check, c.Kind = s.Check, s.Kind
		c.Found = checker.Found{Kind: s.Kind, Summary: s.Seen, Shown: s, Fault: c.Found.Fault, Earlier: c.Found.Earlier}
		if s.Kind != checker.Broken && !p.severity.AtLeast(SeverityOf(s.Check, c.Found)) {
			c.Found.Severity = p.severity
		}
	}
	return c
}

// explains reports whether p may be an effect of c.
func (c Cause) explains(p part) bool {
	if !checks.LeadsTo(c.Name(), NameOf(p.Result)) {
		return false
	}
	cause := c.Found
	cause.Severity = c.Severity()
	effect := Representative(p.Result)
	effect.Severity = p.severity
	return mayFollow(effect, cause)
}

// mayFollow reports whether the classifications of two violations allow one to be an effect of the other. What the
// servers caused has no other cause, and causes nothing else.
func mayFollow(effect, cause checker.Found) bool {
	if ByServers(effect) || ByServers(cause) {
		return effect.Exemption == cause.Exemption
	}
	return cause.Severity == checks.Bug || cause.Severity == effect.Severity
}

// ByServers reports whether data loss, a failover or a server's clock caused a violation.
func ByServers(v checker.Found) bool {
	e := ExemptionOf(v)
	return e != nil && e.servers
}

// ByHolder reports whether a violation is a design limit because its holder outlived its lease.
func ByHolder(v checker.Found) bool {
	overruns := []string{"write-after-check", "fenced-write", "no-renewal", "paused-holder", "no-notification"}
	return slices.Contains(overruns, v.Exemption)
}

// IsUndetermined reports whether the history cannot show who caused a violation.
func IsUndetermined(v checker.Found) bool { return v.Exemption == undetermined }

// Representative returns the first violation of a result's gravest kind.
func Representative(r checker.Result) checker.Found {
	if len(r.Violations) == 0 {
		return checker.Found{}
	}
	return r.Violations[max(0, slices.IndexFunc(r.Violations, func(v checker.Found) bool { return v.Kind == KindOf(r) }))]
}

// Name returns the check and the kind, such as "ownership: foreign-delete".
func (c Cause) Name() string { return checks.Name(c.Check, c.Kind) }

// Count returns the number of the cause's own violations.
func (c Cause) Count() (n int) {
	for _, v := range c.result.Violations {
		n += 1 + v.Unlisted
	}
	return max(n, 1)
}

// Severity returns the severity of the cause.
func (c Cause) Severity() checks.Severity {
	v := c.Found
	v.Kind = c.Kind
	return SeverityOf(c.Check, v)
}

// Title returns the defect in one line.
func (c Cause) Title() string {
	if e := ExemptionOf(c.Found); c.Found.Title == "" && e != nil && e.Title != "" {
		return e.Title
	}
	if c.Found.Title == "" && c.Kind == checker.Overrun && c.Severity() == checks.Limit {
		return "a holder outlives its lease"
	}
	return cmp.Or(c.Found.Title, checks.Describe(c.Check, c.Kind).Title)
}

// Advice returns what to change, or "" if nothing useful is known.
func (c Cause) Advice() string {
	if c.Found.Title != "" || c.Severity() == checks.Limit { // an empty Fix is deliberate
		return c.Found.Fix
	}
	return checks.Advice(c.Check, c.Kind)
}

// OfTheNode reports whether a fault, rather than a command of the lock, removed the key.
func (c Cause) OfTheNode() bool {
	return c.Check == checks.Lease && (c.Kind == checker.DataLost || c.Kind == checker.ExpiredEarly) && c.Found.Fault+c.Found.Earlier != ""
}

// Harm returns the violation of mutual exclusion that the cause led to, such as
// "exclusion: broken", or "".
func (c Cause) Harm() string {
	if i := slices.IndexFunc(c.LedTo, func(r checker.Result) bool { return r.Name == checks.Exclusion }); i >= 0 {
		return NameOf(c.LedTo[i])
	}
	return ""
}

// Line returns the source line that sent the command in question, or "".
func (c Cause) Line() string {
	if len(c.Found.Calls) == 0 {
		return ""
	}
	return c.Found.Calls[0]
}

// includes reports whether a finding is the cause itself or one of its effects.
func (c Cause) includes(f Finding) bool {
	has := func(r checker.Result) bool { return r.Name == f.Check && slices.Contains(kindsOf(r), f.Kind) }
	return c.Check == f.Check && c.Kind == f.Kind || has(c.result) || slices.ContainsFunc(c.LedTo, has)
}
