package probe

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// ownNodes returns the number of nodes of a quorum lock that ignores the further ones that it is given, as with
// env.Nodes[:3], and otherwise 0. Judged on all of them, such a lock would seem to do without a majority.
//
// A lock that stops at its first majority leaves nodes out too. Unlike this one, it turns to them when a node fails.
func (p Prober) ownNodes(calmRun *history.History) int {
	used := nodesUsed(calmRun)
	if !p.Lock.Quorum || p.Lock.HasFixedNodes || len(used) < 2 || len(used) >= calmRun.Header.Nodes {
		return 0
	}
	s, err := scenarios.Load(calm)
	if err != nil {
		return 0
	}
	failing := *s
	failing.Nemesis = nemesis.Plan{{
		Fault: nemesis.Cut{From: []string{"clients"}, To: used[:1], Direction: nemesis.Both, Mode: cluster.Reset},
	}}
	p.Job.Unconfirmed = true
	res, _, err := p.observeScenario(&failing, modeNormal)
	isFurther := func(node string) bool { return !slices.Contains(used, node) }
	if err != nil || res.Recorded == nil || slices.ContainsFunc(nodesUsed(res.Recorded), isFurther) {
		return 0
	}
	// A lock that only ever asks a majority uses fewer again.
	p.Job.Nodes = len(used)
	if res, _, err = p.observe(calm, modeNormal); err != nil || len(nodesUsed(res.Recorded)) != len(used) {
		return 0
	}
	return len(used)
}

// probeOn probes the lock again, on the only nodes that it uses.
func (p Prober) probeOn(nodes int) (Result, error) {
	if p.Lock.Nodes != 0 {
		const format = "this lock uses only %d of its %d nodes: set Nodes to %d, or give it all of env.Nodes"
		return Result{Lock: p.Lock}, fmt.Errorf(format, nodes, p.Lock.Nodes, nodes)
	}
	p.Lock.Nodes, p.Lock.HasFixedNodes, p.Job.Nodes = nodes, true, 0
	return p.probe()
}

// fixedNodes returns the value of the trait.
func (p Prober) fixedNodes() int {
	if p.Lock.HasFixedNodes {
		return p.Lock.Nodes
	}
	return 0
}
