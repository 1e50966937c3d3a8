package judge

import (
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// SecondReleaseScenario calls Release twice on a lease, which the lock interface does not require
// a lock to survive.
const SecondReleaseScenario = "release-retried"

// ReleaseCutOffScenario does the same after a cut, for the stores that have no error replies.
const ReleaseCutOffScenario = "release-cut-off"

// secondReleaseGap returns the gap that replaces the findings of those scenarios in the automatic suite
// if they may follow from the second call: a sound lock may close a channel or unlock a mutex twice.
func (r *Report) secondReleaseGap(c *Case) (Gap, bool) {
	releasesTwice := c.Scenario == SecondReleaseScenario || c.Scenario == ReleaseCutOffScenario
	if r.modeOf(c) != ModeAuto || !releasesTwice || c.Run == nil || c.Run.failed() {
		return Gap{}, false
	}
	var seen string
	switch causes := Causes(*c.Run); {
	case c.Run.StoodStill:
		seen = "a stall"
	case c.Scenario == ReleaseCutOffScenario && len(causes) > 0 && causes[0].Kind == checker.NoGrant:
		return Gap{}, false // The first release has left the lock taken, and its caller has no other way to free it.
	case len(causes) > 0 && causes[0].Severity() == checks.Bug:
		seen = causes[0].Name()
	default:
		return Gap{}, false
	}
	reason := "a lease need not allow a second release, so what this run shows (" + seen + ") does not count. If yours does, run the scenario by name"
	return Gap{Lock: c.Lock, Scenario: c.Scenario, Reason: reason, State: Tolerated, Runs: 1, Repeat: c.Repeat}, true
}
