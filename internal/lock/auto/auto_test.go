package auto

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/scenarios"
)

func TestScenariosThatStandInForTheSearch(t *testing.T) {
	renews := []string{impl.AbilityRenews}
	for name, lock := range map[string]impl.Spec{
		"reset-during-acquire": {Store: "zookeeper"},
		"release-cut-off":      {Store: "postgres"},
		"waiter-cut-off":       {Store: "etcd", Abilities: renews},
		"one-refused-renewal":  {NeedsServers: true, Abilities: renews},
	} {
		if !slices.Contains(Scenarios(lock), name) || slices.Contains(Scenarios(impl.Spec{Abilities: renews}), name) {
			t.Errorf("%s is not run for %+v alone", name, lock)
		}
	}
}

// The judge lets a lock refuse only this scenario, so every other one must build it as calm does.
func TestOnlyOneScenarioChangesTheNumberOfNodes(t *testing.T) {
	for _, name := range Scenarios(impl.Spec{Quorum: true}) {
		s, err := scenarios.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		isUsual := s.NodesOf(cluster.Independent) == new(scenarios.Scenario).NodesOf(cluster.Independent)
		if isUsual == (name == judge.EvenNodesScenario) {
			t.Errorf("%s has %d nodes", name, s.NodesOf(cluster.Independent))
		}
	}
}

func TestOtherStoresGetNoRedisFaults(t *testing.T) {
	redis, other := Scenarios(impl.Spec{}), Scenarios(impl.Spec{Store: "zookeeper"})
	for name, both := range map[string]bool{"calm": true, "node-stall": true, "out-of-memory": false, "rough-weather": false} {
		if !slices.Contains(redis, name) || slices.Contains(other, name) != both {
			t.Errorf("%s: Redis gets %v, ZooKeeper %v", name, redis, other)
		}
	}
}

func TestThreadsShareAQuorumLockUnlessItTakesOneCall(t *testing.T) {
	for want, lock := range map[bool]impl.Spec{true: {Quorum: true}, false: {Quorum: true, OneCall: true}} {
		if got := slices.Contains(Scenarios(lock), quorumThreads); got != want {
			t.Errorf("%s runs for %+v: %t", quorumThreads, lock, got)
		}
	}
}
