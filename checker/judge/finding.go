package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// Finding identifies an unexpected result in a baseline. The seed is not part of it: the same
// violation with another seed is the same finding.
type Finding struct {
	Lock     string `json:"lock"`
	Scenario string `json:"scenario"`
	Check    string `json:"check"`
	// Kind is the kind of violation, "pass" if an expected violation did not occur, or
	// "unknown" if the check was inconclusive.
	Kind string `json:"kind"`
	// Cause is the cause of an application's finding. It identifies the finding in place of the kind, which depends
	// on the run that shows the cause.
	Cause string `json:"cause,omitempty"`
	// Key is the pattern of the lock under which that cause occurs. An entry without one stands for any lock.
	Key string `json:"key,omitempty"`
	// Defect is set in an entry of a baseline that accepts a defect of a lock in [AnyScenario].
	Defect AcceptedDefect `json:"defect,omitzero"`
	// Tolerates is the size that an entry of [ToleranceCheck] records. Nodes is [Case.Nodes] of the gate that has
	// written an entry. Neither is part of the identity.
	Tolerates string `json:"tolerates,omitempty"`
	Nodes     int    `json:"nodes,omitempty"`
	// Note explains why the finding is accepted. It is not part of the identity.
	Note string `json:"note,omitempty"`
	// Schema and Migration are set by the reader for an entry that is older than [BaselineSchema].
	Schema    string    `json:"schema,omitempty"`
	Migration Migration `json:"-"`
}

// A Migration says which further findings of its lock an older entry accepts. It must be comparable.
type Migration interface {
	Accepts(Finding) bool
}

// SearchPrefix begins the scenario name of a finding of the fault search, followed by the
// fault. No scenario has a colon in its name.
const SearchPrefix = "explore: "

// DirectedSuffix ends the scenario name of a finding of a directed plan.
const DirectedSuffix = " (directed)"

// BesideKnownSuffix takes its place if the plan also shows a bug that another plan has found.
const BesideKnownSuffix = ", beside another bug" + DirectedSuffix

// SearchName is the scenario name of the case that stands for a whole fault search.
const SearchName = "explore"

// UnnamedLock is the name of the lock in go test, where a baseline is about one lock.
const UnnamedLock = "lock-under-test"

func (f Finding) id() Finding { f.Note, f.Tolerates, f.Nodes = "", "", 0; return f }

// CompareFindings orders findings as baselines and reports list them.
func CompareFindings(a, b Finding) int {
	return cmp.Or(cmp.Compare(a.Lock, b.Lock), cmp.Compare(a.Scenario, b.Scenario),
		cmp.Compare(a.Check, b.Check), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Cause, b.Cause),
		cmp.Compare(a.Key, b.Key), cmp.Compare(a.Defect.Title, b.Defect.Title),
		cmp.Compare(a.Defect.Steps, b.Defect.Steps))
}

// Has reports whether list contains f, ignoring notes.
func Has(list []Finding, f Finding) bool {
	return slices.ContainsFunc(list, func(o Finding) bool { return o.id() == f.id() })
}

// HasOtherKey reports whether two findings are known to occur under different locks of an application.
func (f Finding) HasOtherKey(o Finding) bool { return f.Key != "" && o.Key != "" && f.Key != o.Key }

// accepts reports whether an entry of a baseline stands for a finding.
func (f Finding) accepts(found Finding) bool {
	if f.Lock != found.Lock || f.Defect != found.Defect || f.HasOtherKey(found) {
		return false
	}
	isSameBug := f.Cause == found.Cause && (f.Cause != "" || f.Kind == found.Kind)
	isSame := f.Scenario == found.Scenario && f.Check == found.Check && isSameBug
	return isSame || f.includesHarm(found) || f.Migration != nil && f.Migration.Accepts(found)
}

// Accepts reports whether any entry of a baseline stands for a finding.
func Accepts(baseline []Finding, f Finding) bool {
	return slices.ContainsFunc(baseline, func(entry Finding) bool { return entry.accepts(f) })
}

// Findings returns the definite results of a run that its scenario does not expect. There are
// none unless the run is a [Surprise].
func Findings(r Run) []Finding {
	if strictStanding(r) != Surprise {
		return nil
	}
	var out []Finding
	add := func(check, kind string) {
		if f := (Finding{Lock: r.Lock, Scenario: r.Scenario, Check: check, Kind: kind}); !Has(out, f) {
			out = append(out, f)
		}
	}
	for _, m := range compare(r.Checks, r.Expected) {
		switch {
		case m.unexpected:
			for _, kind := range kindsOf(m.result) {
				if kind != r.Expected[m.result.Name] {
					add(m.result.Name, kind)
				}
			}
		case m.definite && !r.failed(): // a failed run may have ended before the violation
			add(m.result.Name, string(m.result.Verdict))
		}
	}
	if !r.failed() && len(r.Leaks) > 0 {
		add(LeakCheck, LeakKind)
	}
	if len(out) == 0 { // the run is marked as not matching, without a reason
		add(runCheck, runKind)
	}
	slices.SortFunc(out, CompareFindings)
	return out
}

// kindsOf returns the distinct kinds of a check's violations, including unlisted ones.
func kindsOf(r checker.Result) []string {
	out := []string{KindOf(r)}
	for _, v := range r.Violations {
		out = append(out, v.Kind)
	}
	out = append(out, slices.Sorted(maps.Keys(r.Kinds))...)
	seen := map[string]bool{"": true}
	return slices.DeleteFunc(out, func(kind string) bool {
		duplicate := seen[kind]
		seen[kind] = true
		return duplicate
	})
}

// violationOf returns the most severe violation of a finding's check and kind. For a finding
// without one, such as a missing violation, it returns a description of the finding.
func violationOf(r Run, f Finding) checker.Found {
	v := checker.Found{Kind: f.Kind, Summary: checks.Name(f.Check, f.Kind)}
	i := slices.IndexFunc(r.Checks, func(c checker.Result) bool { return c.Name == f.Check })
	if i >= 0 {
		same := slices.DeleteFunc(slices.Clone(r.Checks[i].Violations), func(v checker.Found) bool { return v.Kind != f.Kind })
		if len(same) > 0 {
			return slices.MinFunc(same, func(a, b checker.Found) int { return SeverityOf(f.Check, a).Compare(SeverityOf(f.Check, b)) })
		}
	}
	switch {
	case i >= 0 && f.Kind == string(r.Checks[i].Verdict):
		v.Severity, v.Title = checks.Bug, "an expected violation of "+f.Check+" did not occur"
		v.Summary = fmt.Sprintf("The scenario expects %s of this lock, and it did not occur.", expectedOf(r, f.Check))
	case i >= 0 && r.Checks[i].Reason != "":
		v.Summary = FirstLine(r.Checks[i].Reason)
	case f.Check == LeakCheck && len(r.Leaks) > 0:
		v.Summary = "The lock left behind: " + FirstLine(r.Leaks[0])
	case len(r.Mismatches) > 0:
		v.Summary = r.Mismatches[0]
	}
	return v
}

func expectedOf(r Run, check string) string { return cmp.Or(r.Expected[check], string(checker.Pass)) }

// Sentence describes a violation together with the fault that may have caused it.
func Sentence(v checker.Found) string {
	s := cmp.Or(strings.TrimSpace(v.Summary), v.Kind)
	if v.Fault != "" && !strings.Contains(s, v.Fault) {
		s += " Active fault: " + strings.TrimSuffix(v.Fault, ".") + "."
	}
	if v.Earlier != "" {
		s += " Earlier fault: " + strings.TrimSuffix(v.Earlier, ".") + "."
	}
	return s
}
