package archive

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
)

func TestOnlyARunThatAddsSomethingMayBeKept(t *testing.T) {
	violation := checker.Found{Kind: "not-linearizable", Severity: checks.Limit, Exemption: "data-loss"}
	run := judge.Run{Ops: 20, Checks: []checker.Result{{
		Name: checks.Linearizability, Applies: true, Verdict: checker.Violation, Violations: []checker.Found{violation},
	}}}
	cause := []Topic{{OfCause, "data-loss"}}
	for name, c := range map[string]struct {
		kept Kept
		run  judge.Run
		want bool
	}{
		"a pass":            {},
		"an error":          {run: judge.Run{Error: "no server"}, want: true},
		"a new cause":       {Kept{WitnessCalls: 10}, run, true},
		"a settled cause":   {Kept{Settled: cause, WitnessCalls: 10}, run, false},
		"a smaller witness": {Kept{Settled: cause, WitnessCalls: 30}, run, true},
		"a new finding":     {Kept{Settled: cause, WitnessCalls: 10, HasFindings: true}, run, true},
	} {
		if got := c.kept.MayKeep(Job{}, c.run); got != c.want {
			t.Errorf("%s may be kept: %v, want %v", name, got, c.want)
		}
	}
}
