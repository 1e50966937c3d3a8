package campaign

import (
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/impl/catalogue"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// playedAgain: the scenario that is stored beside a run shows what the run says of it.
func playedAgain(t *testing.T, run reports.Run, lock catalogue.Entry) {
	t.Helper()
	played := map[string]bool{}
	for _, r := range run.Checks {
		for _, v := range r.Violations {
			if v.Shown == nil || v.Shown.Scenario == "" || played[v.Shown.Scenario] {
				continue
			}
			played[v.Shown.Scenario] = true
			s, err := scenarios.Parse("shown", []byte(v.Shown.Scenario))
			if err != nil {
				t.Fatalf("%s: %v", v.Shown.Tried, err)
			}
			_, h := PlayScenario(t.Context(), s, lock, store.Job{World: string(cluster.Sim), Seed: run.Seed, TTL: time.Duration(run.TTLNanos)})
			same := func(r checker.Result) bool { return r.Name == v.Shown.Check }
			if v.Shown.Kind != checker.NoGrant && !slices.ContainsFunc(checker.Seen(h), same) {
				t.Errorf("%s: played again, %s shows no %s", v.Shown.Tried, run.Lock, v.Shown.Check)
			}
		}
	}
}

// TestMistakesNeedNoScenario: a mistake that does no harm in a run is shown all the same,
// by what would make it do harm.
func TestMistakesNeedNoScenario(t *testing.T) {
	for _, c := range []struct{ mutant, scenario, kind string }{
		{"waiters-prolong", "calm", checker.ForeignExtend},
		{"extend-adds-up", "node-stall", checker.TooLong},
		{"no-ttl", "calm", checker.NoTTL},
	} {
		s, err := scenarios.Load(c.scenario)
		if err != nil {
			t.Fatal(err)
		}
		lock, _ := FindLock(c.mutant)
		run, _ := PlayScenario(t.Context(), s, lock, store.Job{World: string(cluster.Sim), Seed: 1})
		if run.Outcome != c.kind {
			t.Errorf("%s in %s comes out as %s, and not as %s: %v", c.mutant, c.scenario, run.Outcome, c.kind, run.Mismatches)
			continue
		}
		playedAgain(t, run, lock)
	}
}
