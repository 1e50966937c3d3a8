// Package incident selects what a report shows of each cause: one violation, and the effects of that violation. A
// long run has many of both, and the words and pictures of a report must all describe the same ones.
package incident

import (
	"math"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
)

// Incident is the representative violation of a cause, with its effects.
type Incident struct {
	Cause judge.Cause
	// Key identifies the cause across runs, and Count is the number of its violations.
	Key   string
	Count int
	// Expected is true if the scenario expects the violation.
	Expected bool
	// Effects have one violation each. The gravest check comes first.
	Effects []checker.Result
}

// All returns an incident for each cause of a run, in the order of reports: most severe first, and among equals the
// unexpected ones first.
func All(r judge.Run) []Incident {
	isUnexpected := func(c checker.Result) bool { return !judge.Met(c, r.Expected) }
	expected := slices.DeleteFunc(judge.Violated(r.Checks), isUnexpected)
	all := unexpectedOf(r)
	for _, x := range unexpectedOf(judge.Run{Checks: expected}) {
		x.Expected = true
		all = append(all, x)
	}
	slices.SortStableFunc(all, func(a, b Incident) int { return a.Cause.Severity().Compare(b.Cause.Severity()) })
	return all
}

// unexpectedOf returns the incidents of the causes that a run's scenario does not expect.
func unexpectedOf(r judge.Run) []Incident {
	groups, causes := judge.IncidentsOf(r), judge.CausesByStep(r)
	// judge.Causes relates violations by their kinds alone, so in a long run it takes some causes for effects.
	for _, group := range groups {
		isListed := slices.ContainsFunc(causes, func(c judge.Cause) bool { return includes(group, c.Found) })
		if !isListed && slices.ContainsFunc(groups, hasEvidence) {
			causes = append(causes, causeOf(group, r, causes)...)
		}
	}
	var all []Incident
	for _, c := range causes {
		x := Incident{Cause: c, Key: c.Kind, Count: 1}
		isOnly := true
		if i := slices.IndexFunc(groups, func(g judge.Incidents) bool { return includes(g, c.Found) }); i >= 0 {
			own := groups[i].ByName[c.Name()]
			x.Key, x.Count, isOnly = groups[i].Key, groups[i].Count, own == 1
			// If two causes have one key, the second takes its own violations from the count of the first.
			if first := slices.IndexFunc(all, func(o Incident) bool { return o.Key == x.Key }); first >= 0 {
				x.Count = min(own, c.Count())
				all[first].Count = max(all[first].Count-x.Count, 1)
			}
		}
		x.Effects = effectsOf(c, isOnly)
		all = append(all, x)
	}
	return all
}

// hasEvidence reports whether a group comes from the evidence for its violations. In a verdict without any, as an
// earlier release has stored it, each kind of effect is a group of its own.
func hasEvidence(group judge.Incidents) bool {
	return slices.ContainsFunc(group.Violations, func(v checker.Found) bool {
		return v.EffectOf != "" || len(v.Because) > 0
	})
}

// includes reports whether a violation is one of a group.
func includes(group judge.Incidents, v checker.Found) bool {
	return slices.ContainsFunc(group.Violations, func(member checker.Found) bool {
		return member.Kind == v.Kind && member.Summary == v.Summary && slices.Equal(member.Ops, v.Ops)
	})
}

// causeOf returns the cause that a group of violations has by itself, unless a known cause has the same title.
func causeOf(group judge.Incidents, r judge.Run, known []judge.Cause) []judge.Cause {
	var narrowed []checker.Result
	for _, result := range judge.Violated(r.Checks) {
		isOther := func(v checker.Found) bool { return !includes(group, v) }
		result.Violations = slices.DeleteFunc(slices.Clone(result.Violations), isOther)
		if len(result.Violations) > 0 {
			result.Kind = result.Violations[0].Kind
			narrowed = append(narrowed, result)
		}
	}
	causes := judge.Causes(judge.Run{Checks: narrowed})
	isKnown := func(c judge.Cause) bool { return c.Title() == causes[0].Title() }
	if len(causes) == 0 || slices.ContainsFunc(known, isKnown) {
		return nil
	}
	return causes[:1]
}

// First returns the most severe incident that has events to draw, if there is one.
func First(results []checker.Result) (Incident, bool) {
	for _, x := range All(judge.Run{Checks: results}) {
		if len(x.Cause.Found.Ops) > 0 {
			return x, true
		}
	}
	return Incident{}, false
}

// Drawn returns the results from which to draw a run. A picture selects the [First] incident of its results, and does
// not know what the scenario expects. If that is not the incident that the run's words begin with, only the latter
// remains.
func Drawn(r judge.Run) []checker.Result {
	all := All(r)
	if len(all) == 0 || len(all[0].Cause.Found.Ops) == 0 {
		return r.Checks
	}
	if first, _ := First(r.Checks); slices.Equal(first.Cause.Found.Ops, all[0].Cause.Found.Ops) {
		return r.Checks
	}
	return all[0].Results()
}

// Results returns the violations of the incident as results of checks, starting with the cause.
func (x Incident) Results() []checker.Result {
	cause := checker.Result{
		Name: x.Cause.Check, Kind: x.Cause.Kind, Applies: true, Verdict: checker.Violation,
		Violations: []checker.Found{x.Cause.Found},
	}
	return append([]checker.Result{cause}, x.Effects...)
}

// effectsOf returns, for each effect of a cause, the violation that belongs to the cause's representative.
// isOnly is true if the cause has no other violation.
func effectsOf(c judge.Cause, isOnly bool) []checker.Result {
	var effects []checker.Result
	during := extentOf(c.Found)
	during.first = onset(c.Found)
	for _, effect := range judge.Violated(c.LedTo) {
		candidates := append([]checker.Found{judge.Representative(effect)}, effect.Violations...)
		i := slices.IndexFunc(candidates, func(v checker.Found) bool { return during.overlaps(extentOf(v)) })
		if i < 0 && isOnly { // an effect may begin later, as a wait behind a key that was left
			i = slices.IndexFunc(candidates, func(v checker.Found) bool { return extentOf(v).first > during.last })
		}
		if i < 0 {
			continue
		}
		v := candidates[i]
		if len(effect.Violations) > 0 {
			effect.Kind, effect.Violations = v.Kind, []checker.Found{v}
		}
		effects = append(effects, effect)
		if effect.Name == checks.Exclusion && len(v.Ops) > 0 { // the second holder may write after the first has left
			during.last = max(during.last, slices.Max(v.Ops))
		}
	}
	return effects
}

// onset returns the event at which a violation goes wrong. What has ended before is not its effect, even if it
// involves the same hold.
func onset(v checker.Found) int {
	for _, role := range []checker.Role{checker.RoleLoss, checker.RoleRival, checker.RoleCommand} {
		if i := v.Roles.Event(role); i >= 0 {
			return i
		}
	}
	return extentOf(v).first
}

// extent is a closed range of indices into a history's events.
type extent struct{ first, last int }

// extentOf returns the events that a violation spans. A violation without events may be anywhere.
func extentOf(v checker.Found) extent {
	if len(v.Ops) == 0 {
		return extent{0, math.MaxInt}
	}
	return extent{slices.Min(v.Ops), slices.Max(v.Ops)}
}

func (e extent) overlaps(other extent) bool { return e.first <= other.last && other.first <= e.last }
