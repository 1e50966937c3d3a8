package judge

import (
	"cmp"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// Gap is something that a suite did not test.
type Gap struct {
	Lock string `json:"lock,omitempty"`
	// Scenario is empty if the gap is not about one scenario.
	Scenario string `json:"scenario,omitempty"`
	// Check is the inconclusive check. Only a gap that has one can be accepted in a baseline.
	Check  string `json:"check,omitempty"`
	Reason string `json:"reason"`
	// Code is set for what an application's search has omitted.
	Code Reason `json:"code,omitempty"`
	// State is New if the gap makes the result unknown.
	State State `json:"state"`
	// Runs is the number of runs with this gap, and Repeat reproduces the first.
	Runs   int    `json:"runs,omitempty"`
	Repeat string `json:"repeat,omitempty"`
}

// Finding returns the baseline entry that accepts the gap, if there can be one.
func (g Gap) Finding() (Finding, bool) {
	f := Finding{Lock: g.Lock, Scenario: g.Scenario, Check: g.Check, Kind: string(checker.Unknown), Note: g.Reason}
	return f, g.Check != "" && !g.isCalm()
}

// acceptable is [Gap.Finding] for this report. An application's search is its only case, so
// accepting that it is unknown would pass a program that was not tested.
func (r *Report) acceptable(g Gap) (Finding, bool) {
	f, ok := g.Finding()
	return f, ok && !r.OnApplication()
}

// The reasons of cases that a suite has left out after a failure.
const (
	StoppedAtFirst = "the test stopped at its first finding"
	DoesNotStart   = "the lock's program does not start"
)

// Gaps returns why a case is inconclusive, if it is.
func (r *Report) Gaps(c *Case) []Gap {
	if c.Run == nil {
		if (c.Reason == StoppedAtFirst || c.Reason == DoesNotStart) && r.Counts[CaseFailed]+r.Counts[CaseError] > 0 {
			return []Gap{{Lock: c.Lock, Reason: "the remaining runs: " + c.Reason, State: Tolerated}}
		}
		if c.Scenario == SearchName {
			return []Gap{{Lock: c.Lock, Reason: "the fault search did not finish: " + c.Reason, State: New}}
		}
		runs := max(c.AllRuns().Missing, 1)
		return []Gap{{Reason: "not run: " + c.Reason, State: New, Runs: runs, Repeat: c.Repeat}}
	}
	if c.Margin != nil {
		return r.marginGaps(c)
	}
	if gap, ok := r.inapplicable(c); ok {
		return []Gap{gap}
	}
	gap := Gap{Lock: c.Lock, Scenario: c.Scenario, Reason: "nothing proven", State: New, Runs: 1, Repeat: c.Repeat}
	if c.Run.Error != "" {
		gap.Reason = "the run failed: " + WhyFailed(c.Run.Error)
		return []Gap{gap}
	}
	var gaps []Gap
	inconclusive := Stand(*c.Run) == Undecided
	for _, m := range compare(c.Run.Checks, c.Run.Expected) {
		if m.definite {
			continue
		}
		inconclusive, gap.Reason = true, m.text
		if m.result.Verdict == checker.Unknown {
			g := gap
			g.Check, g.Reason = m.result.Name, cmp.Or(FirstLine(m.result.Reason), m.text)
			g.State = r.gapState(g, r.modeOf(c))
			gaps = append(gaps, g)
		}
	}
	if inconclusive && len(gaps) == 0 || c.Run.failed() {
		return []Gap{gap}
	}
	return gaps
}

func (r *Report) gapState(g Gap, mode Mode) State {
	f, acceptable := r.acceptable(g)
	switch {
	case acceptable && Has(r.accepted(), f):
		return Known
	case r.leavesUntested(g):
		return New
	case mode.tolerates(g):
		return Tolerated
	}
	return New
}

// tolerates reports whether a gap only means that one check found nothing to judge in a run that was judged.
func (m Mode) tolerates(g Gap) bool {
	isOneCheck := g.Check == CauseCheck || g.Check != checks.Assumptions && slices.Contains(checks.Names(), g.Check)
	switch m {
	case ModeAuto, ModeExplore:
		return isOneCheck
	case ModeScenarios: // a scenario that the user has named must do what it is for
		return isOneCheck && !slices.Contains([]string{checks.Coverage, checks.Exclusion, checks.Updates}, g.Check)
	}
	return false
}

// collectGaps lists what was not tested, with equal gaps merged, worst first. It needs the defects of each case.
func (r *Report) collectGaps(defects []Defect) {
	r.NotTested = nil
	index := map[Gap]int{}
	add := func(g Gap) {
		key := Gap{Lock: g.Lock, Scenario: g.Scenario, Check: g.Check}
		if g.Check == "" {
			key.Reason = g.Reason
		}
		if i, ok := index[key]; ok {
			merged, runs := &r.NotTested[i], r.NotTested[i].Runs+g.Runs
			if g.State.compare(merged.State) < 0 { // an added case may not tolerate what the automatic suite does
				*merged = g
			}
			merged.Runs = runs
			return
		}
		index[key] = len(r.NotTested)
		r.NotTested = append(r.NotTested, g)
	}
	for i := range r.Cases {
		c := &r.Cases[i]
		for _, g := range append(r.Gaps(c), c.unfinishedGaps()...) {
			add(g)
		}
		for i, reason := range c.Omitted {
			gap := Gap{Lock: c.Lock, Reason: reason, State: Tolerated}
			if i < len(c.OmittedCodes) {
				gap.Code = c.OmittedCodes[i]
			}
			add(gap)
		}
	}
	for _, d := range defects {
		if d.State == Known && d.endsRun() && r.Mode != ModeRandom { // there the other runs go on
			reason := "the rest of the run, which a known bug cuts short: " + d.Title
			add(Gap{Lock: d.Lock, Scenario: d.Scenarios[0], Reason: reason, State: Tolerated})
		}
	}
	runs := r.runsByScenario()
	r.NotTested = slices.DeleteFunc(r.NotTested, func(g Gap) bool { // another seed has tested it
		return g.State == Tolerated && g.Check != "" && g.Runs < runs[[2]string{g.Lock, g.Scenario}]
	})
	r.collectRandomGaps()
	if r.Incomplete {
		add(Gap{Reason: "shards are missing", State: New, Runs: r.Suite.Runs - r.planned()})
	}
	hasUnfinished := slices.ContainsFunc(r.Cases, func(c Case) bool { return c.Totals != nil && c.Totals.Missing > 0 })
	if r.Interrupted && r.Counts[CaseSkipped] == 0 && !hasUnfinished { // such cases say so already
		reason := "the gate was interrupted"
		switch r.Mode {
		case ModeExplore:
			reason = "the search was interrupted"
		case ModeRandom:
			reason = "the command was interrupted"
		}
		add(Gap{Reason: reason, State: New})
	}
	slices.SortStableFunc(r.NotTested, func(a, b Gap) int { return a.State.compare(b.State) })
}

// Conclusive reports whether any run reached a verdict. The exit code does not show that, since a
// baseline can accept unknown results.
func (r *Report) Conclusive() bool {
	return slices.ContainsFunc(r.Cases, func(c Case) bool {
		return len(c.Findings) > 0 || !slices.ContainsFunc(r.Gaps(&c), func(g Gap) bool { return g.State != Tolerated && g.Check != "" })
	})
}
