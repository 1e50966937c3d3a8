package explore

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/checker/judge/baselinev1"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

func TestABaselineOfV1IsOlderThanThePlansWithThreadsOnAQuorum(t *testing.T) {
	for _, abilities := range [][]string{nil, {impl.AbilityRenews}} {
		lock := impl.Spec{Name: "l", Quorum: true, Abilities: abilities}
		e := Exploration{Executor: runs.Of(lock), Lock: lock.Name}.withDefaults()
		x, withThreads := &searcher{Exploration: e, probed: lock, findings: &Findings{Nodes: 5}}, 0
		for _, p := range x.hazardPlans() {
			hasThreads := p.scenario.Workload.Wide() > 1
			names := func(n judge.NewerRuns) bool {
				return n.Topology == "" && strings.Contains(p.cause(), n.Scenario)
			}
			if isNewer := slices.ContainsFunc(baselinev1.NewerRuns(baselinev1.Schema), names); isNewer != hasThreads {
				t.Errorf("%s is newer: %t", p.cause(), isNewer)
			}
			if hasThreads {
				withThreads++
			}
		}
		if withThreads == 0 {
			t.Errorf("no plan has threads for the abilities %q", abilities)
		}
	}
}
