package judge

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
)

func TestABaselineDisregardsOnlyNewerRuns(t *testing.T) {
	const broken, plan = "exclusion broken", SearchPrefix + "a new one"
	all, onEtcd := NewerRuns{Scenario: "new"}, NewerRuns{Scenario: "new", Topology: "etcd"}
	ranOnEtcd := runOf("new", broken)
	ranOnEtcd.Topology = "etcd"
	for name, c := range map[string]struct {
		newer    NewerRuns
		mode     Mode
		run      *Run
		isWaived bool
		want     int
	}{
		"a newer scenario":    {all, ModeAuto, runOf("new", broken), true, ExitExpected},
		"a newer plan":        {NewerRuns{"l", "new", ""}, ModeAuto, runOf(plan, broken), true, ExitExpected},
		"an unknown result":   {all, ModeAuto, runOf("new", WorldCheck+" unknown"), true, ExitExpected},
		"a pass":              {all, ModeAuto, runOf("new"), false, ExitExpected},
		"below the threshold": {all, ModeAuto, runOf("new", orphan), false, ExitExpected},
		"an older scenario":   {all, ModeAuto, runOf("old", broken), false, ExitViolation},
		"another lock":        {NewerRuns{"other", "new", ""}, ModeAuto, runOf("new", broken), false, ExitViolation},
		"its topology":        {onEtcd, ModeAuto, ranOnEtcd, true, ExitExpected},
		"another topology":    {onEtcd, ModeAuto, runOf("new", broken), false, ExitViolation},
		"a named scenario":    {all, ModeScenarios, runOf("new", broken), false, ExitViolation},
	} {
		r := evaluated(Report{Mode: c.mode, FailOn: checks.Bug, Baseline: &Baseline{Newer: []NewerRuns{c.newer}}}, c.run)
		isWaived := len(r.NotTested) == 1 && strings.Contains(r.NotTested[0].Reason, "the baseline is older")
		if r.ExitCode != c.want || isWaived != c.isWaived {
			t.Errorf("%s: exit code %d, want %d; not tested: %+v", name, r.ExitCode, c.want, r.NotTested)
		}
	}
}

func TestAnUpdateAcceptsTheFindingsOfNewerRuns(t *testing.T) {
	run, old := runOf("new", "exclusion broken"), &Baseline{Newer: []NewerRuns{{Scenario: "new"}}}
	r := evaluated(Report{Mode: ModeAuto, FailOn: checks.Bug, Baseline: old}, run)
	r.CountNewerRuns()
	entries := r.Acceptable()
	r.Adopt(accepting(entries...))
	if len(entries) != 1 || len(r.Accepted) != 1 || r.ExitCode != ExitExpected {
		t.Errorf("exit code %d with the entries %+v", r.ExitCode, entries)
	}
}
