package draw

import (
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
)

// The keywords of scenario files for targets that are resolved at injection.
const (
	holder    = "holder"
	caller    = "caller"
	clients   = "clients"
	nodes     = "nodes"
	leader    = "leader"
	replicas  = "replicas"
	sentinels = "sentinels"
)

func names(n int, name func(int) string) (all []string) {
	for i := 1; i <= n; i++ {
		all = append(all, name(i))
	}
	return all
}

func (g *generator) nodeNames() []string   { return names(g.Nodes, cluster.NodeName) }
func (g *generator) clientNames() []string { return names(g.run.Clients, cluster.ClientName) }

func (g *generator) anyClient() string { return pick(g, g.clientNames()...) }

// isShort reports whether the faults are those of a short run.
func (g *generator) isShort() bool { return g.target != "" }

// serverNames returns the nodes and the sentinels.
func (g *generator) serverNames() []string {
	return append(g.nodeNames(), names(g.Topology.Witnesses(), cluster.WitnessName)...)
}

func (g *generator) shuffled(names []string) []string {
	g.rng.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names
}

// hasPrimary reports whether one node serves the lock at a time.
func (g *generator) hasPrimary() bool { return !g.Topology.Store() && !g.isQuorum() }

// isQuorum reports whether the lock uses all of several independent nodes.
func (g *generator) isQuorum() bool { return g.Lock.Quorum && g.Topology == cluster.Independent }

func (g *generator) hasReplicas() bool {
	return g.Topology.Replicates() || g.Topology == cluster.RedisCluster
}

// someNodes draws the nodes that a fault strikes. As in Jepsen, those are the primary or the leader, one node, a
// minority, a majority or all. A short run has too few faults to spend them on a replica.
func (g *generator) someNodes() []string {
	if g.hasPrimary() && (g.isShort() || g.oneIn(2)) {
		return []string{cluster.Primary}
	}
	if g.Topology.HasLeader() && g.oneIn(2) {
		return []string{leader}
	}
	majority := g.Nodes/2 + 1
	count := pick(g, 1, 1, max(g.Nodes-majority, 1), majority, g.Nodes)
	return slices.Sorted(slices.Values(g.shuffled(g.nodeNames())[:count]))
}

// someClient draws the client that a fault strikes, and the event that the fault waits for. In a long run, two
// in three such faults aim at the holder, because a fault that misses every hold tests little.
func (g *generator) someClient() (string, nemesis.Trigger) {
	if g.isShort() {
		return g.target, nemesis.Trigger{}
	}
	switch g.intN(3) {
	case 0:
		return g.anyClient(), nemesis.Trigger{}
	case 1:
		return holder, nemesis.Trigger{}
	}
	return caller, g.stepOfHold()
}

// stepOfHold draws an event of a hold. The instants just before a write and a release are too short for a time to
// hit them, and Kleppmann's pause falls on one.
func (g *generator) stepOfHold() nemesis.Trigger {
	return pick(g,
		nemesis.Trigger{Op: history.Acquire, Type: history.OK},
		nemesis.Trigger{Op: history.Write, Type: history.Invoke},
		nemesis.Trigger{Op: history.Release, Type: history.Invoke},
	)
}

// anyTimeOrGrant draws when a fault of the servers starts: at its time, or at the next grant, which then has a whole
// hold to lose.
func (g *generator) anyTimeOrGrant() nemesis.Trigger {
	return pick(g, nemesis.Trigger{}, nemesis.Trigger{Op: history.Acquire, Type: history.OK})
}
