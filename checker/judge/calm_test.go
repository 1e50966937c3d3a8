package judge

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

func TestCalmRunMustProveSomething(t *testing.T) {
	vacuous := func(scenario string) *Run {
		r := runOf(scenario, "coverage unknown", "lease unknown")
		r.Checks[0].Figures = map[string]float64{checker.FigureVacuous: 1}
		return r
	}
	otherLock := runOf("calm")
	otherLock.Lock = "other"
	baseline := accepting(
		entry("calm", "coverage", "unknown", ""), entry(SearchPrefix+NoFault, "coverage", "unknown", ""))
	for name, c := range map[string]struct {
		runs []*Run
		want int
	}{
		"nobody holds the lock":     {[]*Run{vacuous("calm"), runOf("s")}, ExitUnknown},
		"the same in a search":      {[]*Run{vacuous(SearchPrefix + NoFault)}, ExitUnknown},
		"the same with a fault":     {[]*Run{runOf("calm"), vacuous("s")}, ExitExpected},
		"nobody writes":             {[]*Run{runOf("calm", "updates unknown", "lease unknown")}, ExitUnknown},
		"not judged":                {[]*Run{runOf("calm", "world unknown")}, ExitUnknown},
		"another seed has evidence": {[]*Run{vacuous("calm"), runOf("calm")}, ExitExpected},
		"another lock has evidence": {[]*Run{vacuous("calm"), otherLock}, ExitUnknown},
		"few grants, unread keys":   {[]*Run{runOf("calm", "coverage unknown", "lease unknown")}, ExitExpected},
		"a bug elsewhere":           {[]*Run{vacuous("calm"), runOf("s", deleted)}, ExitViolation},
	} {
		for _, mode := range []Mode{ModeAuto, ModeExplore} {
			r := evaluated(Report{Mode: mode, FailOn: checks.Bug, Baseline: baseline}, c.runs...)
			if r.ExitCode != c.want {
				t.Errorf("%s, in mode %s: exit code %d, want %d", name, mode, r.ExitCode, c.want)
			}
		}
	}
}
