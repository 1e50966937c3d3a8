package draw

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/scenarios"
)

// shortRuns returns the short runs of the seeds from 0 to n.
func shortRuns(s *scenarios.Scenario, o Options, n uint64) (all []*scenarios.Scenario) {
	for o.Seed = range n {
		run, _ := Short(s, o)
		all = append(all, run)
	}
	return all
}

// features returns what the runs use, such as "threads" and "strike".
func features(runs []*scenarios.Scenario) map[string]bool {
	used := map[string]bool{}
	for _, s := range runs {
		w, topology := s.Workload, s.Topology[scenarios.Default]
		for name, isUsed := range map[string]bool{
			"threads": w.Threads > 1, "re-entry": w.Depth > 1, "extension": !w.Extend.IsZero(),
			"long work": len(w.Windows) > 0, "names": len(w.Locks) > 1, "no fault": len(s.Nemesis) == 0,
			fmt.Sprint(topology, s.NodesOf(topology)): true,
		} {
			used[name] = used[name] || isUsed
		}
		for _, step := range s.Nemesis {
			used[step.Fault.Kind()] = true
		}
	}
	return used
}

func TestShortRunsUseWhatALockDeclares(t *testing.T) {
	rich := impl.Spec{Abilities: []string{impl.AbilityExtend}, Promises: impl.Promises{Reentrant: "yes"}}
	for name, c := range map[string]struct {
		lock          impl.Spec
		wanted, never []string
	}{
		"a lock with everything": {
			lock: rich,
			wanted: []string{
				"threads", "re-entry", "extension", "long work", "names", "no fault", "single1", "replicated2",
				"strike", "cancel", "error-reply", "flush", "failover", "pause",
			},
		},
		"an adapter": {
			lock:   impl.Spec{File: "mine.yaml", OneCall: true},
			wanted: []string{"long work", "strike"},
			never:  []string{"threads", "re-entry", "extension", "names", "cancel", "shutdown"},
		},
		"a quorum lock": {
			lock:   impl.Spec{Quorum: true},
			wanted: []string{"independent3", "independent4", "independent5", "partition"},
			never:  []string{"single1", "failover"},
		},
	} {
		o := options(0, "")
		o.Lock = c.lock
		used := features(shortRuns(parse(t, "length: 4ttl"), o, 300))
		for _, feature := range slices.Concat(c.wanted, c.never) {
			if want := slices.Contains(c.wanted, feature); used[feature] != want {
				t.Errorf("%s: some run has %s: %t, want %t", name, feature, !want, want)
			}
		}
	}
}

// A mutant gets the runs of its original.
func TestTheNameOfALockDoesNotMatter(t *testing.T) {
	one, other := options(0, ""), options(0, "")
	one.Lock.Name, other.Lock.Name = "basic", "redlock"
	if s := parse(t, "length: 4ttl"); !reflect.DeepEqual(shortRuns(s, one, 20), shortRuns(s, other, 20)) {
		t.Error("the runs differ")
	}
}

func TestShortRunsAreValidScenarios(t *testing.T) {
	for _, topology := range cluster.Topologies() {
		for _, s := range shortRuns(parse(t, "length: 4ttl"), options(0, topology), 25) {
			if err := s.Validate(); err != nil || s.Topology[scenarios.Default] != topology {
				t.Fatalf("%s became %v: %v", topology, s.Topology, err)
			}
		}
	}
}

func TestAFileKeepsItsOwnWorkloadAndNodes(t *testing.T) {
	own := parse(t, "length: 4ttl, clients: 5, workload: {hold: 3s}")
	for _, s := range shortRuns(own, options(0, ""), 30) {
		if s.Clients != 5 || !reflect.DeepEqual(s.Workload, own.Workload) || !reflect.DeepEqual(s.Topology, own.Topology) {
			t.Fatalf("%d clients on %v have the workload %+v", s.Clients, s.Topology, s.Workload)
		}
	}
	for _, s := range shortRuns(parse(t, "length: 4ttl, topology: replicated, nodes: 4"), options(0, ""), 30) {
		if s.TopologyOf("mine", false) != cluster.Replicated || s.NodesOf(cluster.Replicated) != 4 {
			t.Fatalf("the nodes are %v of %v", s.Nodes, s.Topology)
		}
	}
}

func TestShortRunsHaveOnlyTheSelectedFamily(t *testing.T) {
	for _, f := range family.Random() {
		o, faults := options(0, ""), 0
		o.Families = []family.Family{f}
		for _, s := range shortRuns(parse(t, "length: 4ttl"), o, 30) {
			faults += len(s.Nemesis)
			if len(only(f, s.Nemesis)) != len(s.Nemesis) {
				t.Fatalf("%s has drawn %+v", f, s.Nemesis)
			}
		}
		if faults < 30 {
			t.Errorf("30 runs of %s have %d faults", f, faults)
		}
	}
}

func TestAnIntervalSetsTheNumberOfFaultsInShortRuns(t *testing.T) {
	count := func(interval time.Duration) (n int) {
		o := options(0, cluster.Single)
		o.Interval = interval
		for _, s := range shortRuns(parse(t, "length: 4ttl"), o, 50) {
			n += len(s.Nemesis)
		}
		return n
	}
	if dense, sparse := count(ttl/10), count(10*ttl); dense < 10*sparse || sparse == 0 {
		t.Errorf("%d faults with a short interval, and %d with a long one", dense, sparse)
	}
}
