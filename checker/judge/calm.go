package judge

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// calmScenario has no faults. A lock that cannot complete it has not been tested at all, so
// no baseline can accept that.
const calmScenario = "calm"

// NoFault is the cause that a fault search names for its runs without a fault.
const NoFault = "nothing broken"

// Vacuous returns the result of the coverage check, and reports whether it shows that the run could not have violated
// mutual exclusion.
func Vacuous(r Run) (checker.Result, bool) {
	coverage, _ := resultOf(r, checks.Coverage)
	return coverage, coverage.Figures[checker.FigureVacuous] > 0
}

// isCalm reports whether the gap is one of the scenario calm, or the vacuous first run of a fault search.
func (g Gap) isCalm() bool {
	return g.Scenario == calmScenario || g.Scenario == SearchPrefix+NoFault && g.Check == checks.Coverage
}

// leavesUntested reports whether the gap shows that the lock was not tested even without faults, with any seed.
func (r *Report) leavesUntested(g Gap) bool {
	return g.isCalm() && !slices.ContainsFunc(r.Cases, func(c Case) bool {
		isSame := c.Lock == g.Lock && c.Scenario == g.Scenario
		return isSame && c.Run != nil && !provesNothing(*c.Run)
	})
}

// provesNothing reports whether a run has no evidence about mutual exclusion. The checks of the server trace do not
// count, because they cannot read the keys of some correct locks. Neither does a low number of grants.
func provesNothing(r Run) bool {
	_, isUnjudged := NotJudged(r)
	_, isVacuous := Vacuous(r)
	return isUnjudged || isVacuous || slices.ContainsFunc(r.Checks, func(c checker.Result) bool {
		isEssential := c.Name == checks.Exclusion || c.Name == checks.Updates
		return isEssential && c.Applies && c.Verdict == checker.Unknown
	})
}
