package randomplans

import (
	"fmt"
	"math/rand/v2"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// maxPlanFaults is the most faults that [Plan] draws.
const maxPlanFaults = 3

// Plan generates a scenario with one to three faults of any kind. It is deterministic for a
// seed and topology. Unlike [Scenario], it includes what no lease-based lock survives: clock
// jumps, data loss, failovers, and a plain resource that accepts late writes. A correct lock may
// fail it, but every finding must be explained by one of the faults.
func Plan(seed uint64, topology cluster.Topology) *scenarios.Scenario {
	d := &generator{rng: rand.New(rand.NewPCG(seed, 0xd1342543de82ef95)), topology: topology}
	s := d.baseScenario(fmt.Sprintf("plan-%d", seed), "One to three random faults of any kind.",
		d.clientCount(), pick(d, scenarios.Plain, scenarios.Guarded))
	if d.rng.IntN(3) == 0 {
		s.Workload.Extend = d.span(0.1, 0.9)
	}
	d.addFaults(s, maxPlanFaults, d.anyFault)
	return s
}

// anyFault draws one fault. Half of the time it is one that a correct lock must survive, and
// otherwise one that it need not, or one aimed at a single command or call.
func (d *generator) anyFault() (nemesis.Step, bool) {
	if d.rng.IntN(2) == 0 {
		return d.step()
	}
	s := nemesis.Step{When: d.trigger(), For: d.span(0.05, 2.5)}
	switch d.rng.IntN(6) {
	case 0, 1:
		s.For = nemesis.Span{}
		s.Fault = nemesis.Strike{
			Client: d.client(), Node: d.endpoint(), Nth: 1 + d.rng.IntN(4), By: d.span(0.01, 2),
			Deed: pick(d, cluster.LoseRequest, cluster.LoseReply, cluster.DelayRequest, cluster.DelayReply),
		}
	case 2:
		s.For = nemesis.Span{}
		s.Fault = nemesis.Cancel{Client: d.client()}
		if s.When.At.TTLs == 0 {
			s.When.At = d.span(0.01, 3) // at time 0 there is no call to cancel
		}
	case 3:
		return d.clockFault(s)
	case 4:
		return d.dataLoss(s)
	default:
		if d.topology != cluster.Replicated {
			return d.dataLoss(s)
		}
		ok := !d.downed
		d.downed = true
		s.For = nemesis.Span{} // a promotion is not undone
		s.Fault = nemesis.Failover{Alive: d.rng.IntN(3) == 0}
		return s, ok
	}
	return s, true
}

// clockFault draws a clock that steps forward or back, or runs at a rate far from real time.
func (d *generator) clockFault(s nemesis.Step) (nemesis.Step, bool) {
	by := d.span(0.05, 2)
	switch d.rng.IntN(3) {
	case 0:
		by.TTLs = -by.TTLs
	case 1:
		s.Fault = nemesis.Clock{Node: []string{d.node()}, Rate: pick(d, 0.5, 0.9, 1.1, 2)}
	}
	if s.Fault == nil {
		s.Fault = nemesis.Clock{Node: []string{d.node()}, Jump: by}
	}
	ok := !d.skewed
	d.skewed = true
	return s, ok
}

// dataLoss draws a loss of keys: a flush, or a restart without data or from the last fsync.
func (d *generator) dataLoss(s nemesis.Step) (nemesis.Step, bool) {
	node := []string{d.node()}
	if d.rng.IntN(3) == 0 {
		s.For, s.Fault = nemesis.Span{}, nemesis.Flush{Node: node}
		return s, true
	}
	s.Fault = nemesis.Kill{Node: node, Data: pick(d, cluster.Lose, cluster.Fsynced)}
	ok := !d.downed
	d.downed = true
	return s, ok
}
