//go:build integration

package campaign

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/cluster"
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
