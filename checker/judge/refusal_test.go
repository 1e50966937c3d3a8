package judge

import (
	"errors"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
)

func TestRefusedConfiguration(t *testing.T) {
	failed := func(scenario, refusal string) *Run {
		run := runOf(scenario)
		run.Refusal = refusal
		return new(Fail(*run, errors.New("not built"), FailureNotBuilt))
	}
	auto, calm := Report{Mode: ModeAuto, FailOn: checks.Bug}, runOf(calmScenario)
	even := failed(EvenNodesScenario, "must be odd")
	for name, c := range map[string]struct {
		report Report
		runs   []*Run
		want   int
	}{
		"an even number of nodes":    {auto, []*Run{calm, even}, ExitExpected},
		"every configuration":        {auto, []*Run{failed(calmScenario, "no"), even}, ExitError},
		"the configuration of calm":  {auto, []*Run{calm, failed("slow-work", "no")}, ExitError},
		"an adapter that cannot run": {auto, []*Run{calm, failed(EvenNodesScenario, "")}, ExitError},
		"a fixed suite":              {Report{}, []*Run{calm, even}, ExitError},
	} {
		r := evaluated(c.report, c.runs...)
		last := r.NotTested[len(r.NotTested)-1]
		isListed := strings.Contains(last.Reason, "not applicable")
		if r.ExitCode != c.want || isListed != (c.want == ExitExpected) {
			t.Errorf("%s: exit code %d, want %d; not tested: %v", name, r.ExitCode, c.want, r.NotTested)
		}
	}
}
