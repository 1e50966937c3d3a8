package runs

import (
	"cmp"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// isBuiltIn reports whether a job runs a built-in scenario.
func isBuiltIn(j archive.Job) bool { return j.Inline == "" && j.Plan == "" && !IsPath(j.Scenario) }

// fitNodes gives a scenario the nodes of the job, or else those of the lock. It returns why that is impossible, or "".
func fitNodes(s *scenarios.Scenario, lock impl.Spec, j archive.Job) (whyNot string) {
	nodes := cmp.Or(j.Nodes, lock.Nodes)
	topology := cmp.Or(cluster.Topology(j.Topology), s.TopologyOf(lock.Name, lock.Quorum))
	_, hasOwnNodes := s.Nodes[cluster.Independent]
	switch {
	case nodes == 0 || !lock.Quorum || topology != cluster.Independent:
		return ""
	case isBuiltIn(j):
		if whyNot = s.Resize(nodes); whyNot != "" {
			return whyNot
		}
	case hasOwnNodes && j.Nodes == 0: // a saved plan runs as it was found
		return ""
	}
	s.SetNodes(nodes)
	return ""
}

// mostWork limits [archive.Job.Work], in TTLs, so that a run stays within the size of a history.
const mostWork = 30

// fitWork lengthens each hold of a scenario to the given work. The run keeps its number of whole holds, and ends with
// the last, which would otherwise outlast the final phase.
func fitWork(s *scenarios.Scenario, work, ttl time.Duration) {
	work, hold := min(work, mostWork*ttl), s.Workload.Hold.Of(ttl)
	if work <= hold {
		return
	}
	holds := s.Length.Of(ttl) / hold
	s.Workload.Hold, s.Length = nemesis.Span{Fixed: work}, nemesis.Span{Fixed: holds * work}
}
