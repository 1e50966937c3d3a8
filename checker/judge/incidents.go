package judge

import (
	"cmp"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge/attribution"
)

// Incidents are the violations of a run that have one cause.
type Incidents struct {
	// Key identifies the cause across runs; see [CauseKey].
	Key string
	// Check and Kind name the violation that represents the cause.
	Check, Kind string
	Title       string
	Fix         string
	Severity    checks.Severity
	// Count is the number of violations, effects and unlisted ones included. ByName divides it by "check: kind".
	Count  int
	ByName map[string]int
	// Violations are those that the run lists. The first represents the cause, and effects come last.
	Violations []checker.Found
}

// ID identifies the cause over all runs of a lock. A bug has its title, because a key such as "broken" is common to
// many.
func (c Incidents) ID() string {
	if c.Severity == checks.Bug {
		return c.Title
	}
	return c.Key
}

// CauseKey returns the key of a violation's cause, which is fit for a file name. It is the exemption of a design
// limit, such as "data-loss", and otherwise the kind with its exemption, such as "orphan" or "orphan-until-expiry".
// An effect has the key of its incident's cause.
func CauseKey(check string, v checker.Found) string {
	kind := cmp.Or(v.Kind, check)
	switch {
	case v.EffectOf != "":
		return v.EffectOf
	case v.Exemption != "" && v.Severity == checks.Limit:
		return v.Exemption
	case v.Exemption != "":
		return kind + "-" + v.Exemption
	case ExemptionOf(checker.Found{Exemption: kind}) != nil: // a kind and an exemption share the name unfenced-write
		return check + "-" + kind
	}
	return kind
}

// IncidentsOf returns every cause of the violations that a run's scenario does not expect: the most severe first,
// and then the most frequent.
func IncidentsOf(r Run) []Incidents {
	var all []Incidents
	var representatives []Cause
	add := func(check string, v checker.Found, count int) {
		key, cause := CauseKey(check, v), Cause{Check: check, Kind: cmp.Or(v.Kind, check), Found: v}
		i := slices.IndexFunc(all, func(c Incidents) bool { return c.Key == key })
		if i < 0 {
			i, all = len(all), append(all, Incidents{Key: key, ByName: map[string]int{}})
			representatives = append(representatives, cause)
		}
		all[i].Count += count
		all[i].ByName[cause.Name()] += count
		all[i].Violations = append(all[i].Violations, v)
		if compareDistance(v, representatives[i].Found) < 0 {
			representatives[i] = cause
		}
	}
	for _, result := range Violated(r.Checks) {
		if Met(result, r.Expected) {
			continue
		}
		for _, v := range result.Violations {
			add(result.Name, v, 1+v.Unlisted)
		}
	}
	if r.Error == "" && len(r.Leaks) > 0 {
		add(LeakCheck, violationOf(r, Finding{Check: LeakCheck, Kind: LeakKind}), len(r.Leaks))
	}
	for i, cause := range representatives {
		slices.SortStableFunc(all[i].Violations, compareDistance)
		all[i].Check, all[i].Kind = cause.Check, cause.Kind
		all[i].Title, all[i].Fix, all[i].Severity = cause.Title(), cause.Advice(), cause.Severity()
	}
	slices.SortStableFunc(all, func(a, b Incidents) int {
		return cmp.Or(a.Severity.Compare(b.Severity), cmp.Compare(b.Count, a.Count), cmp.Compare(a.Key, b.Key))
	})
	return all
}

// compareDistance orders the violations of a cause by how well they represent it.
func compareDistance(a, b checker.Found) int {
	distance := func(v checker.Found) int {
		switch {
		case v.EffectOf != "":
			return 3
		case v.Kind == checker.Broken && v.Severity == checks.Limit && !ByServers(v):
			return 2 // an overrun that a server only brought forward, whose summary blames the lock
		case v.Title == "":
			return 1
		}
		return 0
	}
	return distance(a) - distance(b)
}

// CauseCheck names the result of a run that has violations whose cause its history cannot show.
const CauseCheck = "cause"

// Finish completes a run after its suspicions have been confirmed. It links each effect to the cause of its
// incident, and only then shortens the lists of violations, so that no cause is left out.
func Finish(run Run) Run {
	if run.trace == nil {
		return run
	}
	run.Checks = slices.Clone(run.Checks)
	if len(Violated(run.Checks)) > 0 {
		linkEffects(run.trace(), run.Checks)
	}
	doubt := ""
	for i, r := range run.Checks {
		for _, v := range r.Violations {
			if doubt == "" && v.Exemption == undetermined && !Met(r, run.Expected) && len(v.Because) > 0 {
				doubt = v.Because[0]
			}
		}
		r.Remarks = run.shorten(r.Remarks)
		run.Checks[i] = r.Shortened(run.shorten(r.Violations))
	}
	run.facts, run.trace = nil, nil
	if doubt != "" {
		unknown := checker.Result{Name: CauseCheck, Verdict: checker.Unknown, Applies: true, Reason: doubt}
		run.Checks = append(run.Checks, unknown)
		return Conclude(run)
	}
	return run
}

// group is the violations of a check that have one classification, and so share their description and confirmation.
type group struct{ kind, exemption, origin, effectOf, steps string }

func (r *Run) groupOf(v *checker.Found) group {
	g := group{kind: v.Kind, exemption: v.Exemption, effectOf: v.EffectOf}
	if r.trace != nil {
		g.origin = origin(r.trace().History, v)
	}
	return g
}

// shorten returns the first [checker.MaxReported] violations, with as many of each group as of any other.
// The last one of a group counts those that are left out.
func (r *Run) shorten(all []checker.Found) []checker.Found {
	if len(all) <= checker.MaxReported {
		return all
	}
	groups, distinct := make([]group, len(all)), map[group]bool{}
	for i := range all {
		groups[i] = r.groupOf(&all[i])
		groups[i].steps = string(StepsOf(all[i]))
		distinct[groups[i]] = true
	}
	share := max(1, checker.MaxReported/len(distinct))
	var kept []checker.Found
	listed, last := map[group]int{}, map[group]int{}
	for i, v := range all {
		g := groups[i]
		if listed[g] < share {
			listed[g]++
			last[g], kept = len(kept), append(kept, v)
			continue
		}
		kept[last[g]].Unlisted++
		kept[last[g]].Damage += v.Damage
	}
	return kept
}

// linked is a violation whose cause is known.
type linked struct {
	check string
	*checker.Found
	// at is the time of its first event.
	at int64
}

func (l linked) name() string { return checks.Name(l.check, l.Kind) }

func (l linked) explains(effect linked) bool {
	return checks.LeadsTo(l.name(), effect.name()) && mayFollow(*effect.Found, *l.Found)
}

// lastingCause has the effects whose cause outlasts an acquisition. They follow from any such violation of their client.
var lastingCause = map[string]string{checker.LeftForEver: checker.NoTTL, checker.KeptAlive: checker.AfterRelease}

// ofClient is a kind of violation of one client.
type ofClient struct{ client, kind string }

// linkEffects sets EffectOf for each violation that follows from another one about the same acquisition.
//
//	1  c1's release deletes c2's key          ownership: foreign-delete
//	2  c3 is granted the lock beside c2       its effect, and so is the update that they lose
//	9  c1 outlives its lease beside c3        another incident, with a cause of its own
func linkEffects(trace *attribution.Trace, results []checker.Result) {
	var all []linked
	for n := range results {
		r := &results[n]
		r.Violations = slices.Clone(r.Violations)
		for i := range r.Violations {
			first, _ := trace.Span(&r.Violations[i])
			all = append(all, linked{r.Name, &r.Violations[i], first})
		}
	}
	slices.SortStableFunc(all, func(a, b linked) int {
		return cmp.Or(a.Severity.Compare(b.Severity), checks.CausesFirst(a.name(), b.name()))
	})
	// Of the violations with one name and cause, an acquisition needs only the first as a candidate.
	about := map[*facts.Acquisition][]linked{}
	var blocking []linked
	lasting := map[ofClient][]linked{}
	for _, v := range all {
		parties := trace.Parties(v.Found)
		var candidates []linked
		for _, a := range parties {
			candidates = append(candidates, about[a]...)
			if kind, ok := lastingCause[v.Kind]; ok {
				candidates = append(candidates, lasting[ofClient{a.Client, kind}]...)
			}
		}
		if v.check == checks.Liveness { // those who wait have nothing to do with the key that blocks them
			candidates = append(candidates, blockersOf(trace, v, blocking)...)
		}
		if i := slices.IndexFunc(candidates, func(c linked) bool { return c.explains(v) }); i >= 0 {
			if key := CauseKey(candidates[i].check, *candidates[i].Found); key != CauseKey(v.check, *v.Found) {
				v.EffectOf = key
			}
		}
		isSame := func(o linked) bool {
			return o.Kind == v.Kind && o.Exemption == v.Exemption && o.EffectOf == v.EffectOf
		}
		for _, a := range parties {
			if !slices.ContainsFunc(about[a], isSame) {
				about[a] = append(about[a], v)
			}
			if key := (ofClient{a.Client, v.Kind}); len(lasting[key]) == 0 {
				lasting[key] = []linked{v}
			}
		}
		if v.check != checks.Liveness && checks.Suspicion(v.check, v.Kind) && checks.Predicts(v.Kind, checks.Liveness) {
			blocking = append(blocking, v)
		}
	}
}

// blockersOf returns the violations that left a key which can have been there during a wait.
func blockersOf(trace *attribution.Trace, wait linked, blocking []linked) (all []linked) {
	_, end := trace.Span(wait.Found)
	for _, v := range blocking {
		_, last := trace.Span(v.Found)
		if v.at <= end && (OutlastsTTL(v.Kind) || last+int64(trace.History.Header.TTL) >= wait.at) {
			all = append(all, v)
		}
	}
	return all
}

// OutlastsTTL reports whether a kind of violation leaves a key that can block the lock for longer than a TTL.
func OutlastsTTL(kind string) bool {
	return slices.Contains([]string{checker.NoTTL, checker.NoTTLKey, checker.TooLong, checker.LeftForEver}, kind)
}
