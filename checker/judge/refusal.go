package judge

import "slices"

// EvenNodesScenario is the only scenario of the automatic suite that builds the lock with another configuration than
// the scenario calm.
const EvenNodesScenario = "even-nodes"

// NotApplicable describes why a configuration that the lock has refused is not tested.
func NotApplicable(configuration, refusal string) string {
	return "not applicable, because the lock refuses " + configuration + " (" + FirstLine(refusal) + ")"
}

// RefusesEvenNodes reports whether a run has ended because its lock rejects an even number of nodes.
func RefusesEvenNodes(r Run) bool { return r.Scenario == EvenNodesScenario && r.Refusal != "" }

// refusalGap returns the gap that replaces the result of such a run in the automatic suite. A lock that refuses the
// scenario calm too has not been tested at all.
func (r *Report) refusalGap(c *Case) (Gap, bool) {
	if gap, ok := r.refusedDraw(c); ok {
		return gap, true
	}
	if r.modeOf(c) != ModeAuto || c.Run == nil || !RefusesEvenNodes(*c.Run) {
		return Gap{}, false
	}
	refusesCalm := slices.ContainsFunc(r.Cases, func(o Case) bool {
		return o.Lock == c.Lock && o.Scenario == calmScenario && o.Run != nil && o.Run.Refusal != ""
	})
	reason := NotApplicable("an even number of nodes", c.Run.Refusal)
	return Gap{Lock: c.Lock, Scenario: c.Scenario, Reason: reason, State: Tolerated, Runs: 1}, !refusesCalm
}

// inapplicable returns the gap of a case whose result does not count, because a correct lock need not support what
// its scenario does, or because the baseline is older.
func (r *Report) inapplicable(c *Case) (Gap, bool) {
	if gap, ok := r.refusalGap(c); ok {
		return gap, true
	}
	if gap, ok := r.newerRunGap(c); ok {
		return gap, true
	}
	return r.secondReleaseGap(c)
}
