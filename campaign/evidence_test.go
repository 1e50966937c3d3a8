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

// unshown are mutants whose mistake no experiment can show in the scenario that finds
// it, with the reason.
var unshown = map[string]string{
	"redlock-late-votes-kept": "nobody else asks for the lock until the votes have ended",
}

// TestMutantsAreShown: what the checks only suspect of a mutant comes true when it is
// tried, in the scenario that finds it.
func TestMutantsAreShown(t *testing.T) {
	sweeping(t)
	kit := Kit()
	for _, c := range caught {
		t.Run(c.mutant, func(t *testing.T) {
			s, err := kit.LoadScenario(storyPath(c.scenario))
			if err != nil {
				t.Fatal(err)
			}
			s.Expect, s.Locks = nil, nil
			lock, _ := kit.Lock(c.mutant)
			var remarks []string
			for seed := uint64(1); seed <= mutantSeeds; seed++ {
				run, _ := kit.PlayScenario(t.Context(), s, lock, store.Job{World: string(cluster.Sim), Seed: seed, TTL: c.ttl})
				if slices.ContainsFunc(run.Checks, func(r checker.Result) bool { return r.Applies && r.Verdict == checker.Violation }) {
					if why := unshown[c.mutant]; why != "" {
						t.Errorf("it is shown, although %s", why)
					}
					playedAgain(t, run, lock)
					return
				}
				for _, r := range run.Checks {
					for _, v := range r.Remarks {
						remarks = append(remarks, r.Name+": "+v.Summary)
					}
				}
			}
			if unshown[c.mutant] == "" {
				t.Errorf("nothing was shown, and these are remarks: %.500q", remarks)
			}
		})
	}
}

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
