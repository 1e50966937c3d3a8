package judge

import "github.com/holdfast-io/holdfast/checker/checks"

// SecondReleaseScenario calls Release twice on a lease, which the lock interface does not require
// a lock to survive.
const SecondReleaseScenario = "release-retried"

// secondReleaseGap returns the gap that replaces the findings of that scenario in the automatic suite
// if they may follow from the second call: a sound lock may close a channel or unlock a mutex twice.
func (r *Report) secondReleaseGap(c *Case) (Gap, bool) {
	if r.Mode != ModeAuto || c.Scenario != SecondReleaseScenario || c.Run == nil || c.Run.failed() {
		return Gap{}, false
	}
	var seen string
	switch causes := Causes(*c.Run); {
	case c.Run.StoodStill:
		seen = "a stall"
	case len(causes) > 0 && causes[0].Severity() == checks.Bug:
		seen = causes[0].Name()
	default:
		return Gap{}, false
	}
	reason := "a lease need not allow a second release, so what this run shows (" + seen + ") does not count. If yours does, run the scenario by name"
	return Gap{Lock: c.Lock, Scenario: c.Scenario, Reason: reason, State: Tolerated, Runs: 1, Repeat: c.Repeat}, true
}
