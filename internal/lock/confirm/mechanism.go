package confirm

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge/attribution"
	"github.com/holdfast-io/holdfast/core/history"
)

// suspicionsBehind returns the names of the suspicions of a run that involve a client of a harm, and precede it.
// The harm is no evidence for any other suspicion.
func suspicionsBehind(h *history.History, harm violation) (names []string) {
	f, results := checker.JudgeInFull(h)
	trace := attribution.New(f)
	harmed := trace.Parties(&harm.Found)
	isHarmed := func(a *facts.Acquisition) bool {
		return slices.ContainsFunc(harmed, func(b *facts.Acquisition) bool { return a.Client == b.Client })
	}
	done := slices.Max(harm.Ops)
	if harm.check == checks.Exclusion && len(harmed) > 0 { // what happens during an overlap has not caused it
		done = harmed[len(harmed)-1].DoneIndex
	}
	for _, r := range results {
		for _, v := range r.Violations {
			precedes := len(v.Ops) > 0 && max(command(v), slices.Min(v.Ops)) <= done
			if checks.Suspicion(r.Name, v.Kind) && precedes && slices.ContainsFunc(trace.Parties(&v), isHarmed) {
				names = append(names, checks.Name(r.Name, v.Kind))
			}
		}
	}
	return names
}

// asUnrelated returns the evidence of an experiment for a suspicion that has no part in its harm.
func (b *confirmer) asUnrelated(shown *checker.Shown) *checker.Shown {
	unrelated := *shown
	unrelated.Unrelated = true
	b.outcomes[&unrelated] = b.outcomes[shown]
	return &unrelated
}
