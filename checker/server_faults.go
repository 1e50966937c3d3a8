package checker

import (
	"slices"
	"sort"
	"strings"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// This file has the questions that checks may ask about faults. Each names a client and a time, and ignores faults
// that are too small to matter; see [facts.Facts.IsNegligible]. The mere presence of a fault excuses nothing.

// disturbed reports whether a fault affected a client, a node or their links in [from, to].
func (f evidence) disturbed(client, node string, from, to int64) bool {
	return f.Impaired(from, to, func(x *facts.Fault) bool { return x.Between(client, node) })
}

// delayed is like [evidence.disturbed], but includes a fault that could still be felt.
func (f evidence) delayed(client, node string, from, to int64) bool {
	return f.StillImpaired(from, to, func(x *facts.Fault) bool { return x.Between(client, node) })
}

// troubled is like [evidence.delayed] for any node, and needs no server trace.
func (f evidence) troubled(client string, from, to int64) bool {
	return f.StillImpaired(from, to, func(x *facts.Fault) bool { return f.Concerns(x, client) })
}

// keptAway reports whether a fault kept a client from a node that it may have needed in [from, to].
func (f evidence) keptAway(client string, from, to int64) bool {
	if len(f.Keys.Places) == 0 {
		return f.Impaired(from, to, func(x *facts.Fault) bool { return f.Concerns(x, client) })
	}
	nodes := f.nodesInUse(client, from, to)
	return f.Impaired(from, to, func(x *facts.Fault) bool {
		return slices.ContainsFunc(nodes, func(node string) bool { return x.Hits(client, node) })
	})
}

// nodesInUse returns the nodes that a client may have needed in [from, to]. Where one node counts at a time, they are
// the node that last served the client, and those that have taken its place since.
func (f evidence) nodesInUse(client string, from, to int64) (nodes []string) {
	add := func(node string) {
		if !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
	}
	earlier, later := facts.SplitAt(f.Keys.ByClient[client], from)
	if len(earlier) == 0 || !f.OneCounts() || f.Sharded() && len(f.Locks) > 1 {
		for _, p := range f.Keys.Places {
			add(p.Node)
		}
		return nodes
	}
	last := earlier[len(earlier)-1]
	add(last.Node)
	during, _ := facts.SplitAt(later, to)
	for _, s := range during {
		add(s.Node)
	}
	for _, node := range f.Primaries(last.Key, last.T, to) {
		add(node)
	}
	return nodes
}

// wasClusterDown reports whether a node refused commands on a key in [from, to] because its Redis Cluster was down.
// The fault behind that may be on any other node.
func (f evidence) wasClusterDown(p facts.Place, from, to int64) bool {
	_, steps := facts.SplitAt(f.Keys.ByPlace[p], from)
	steps, _ = facts.SplitAt(steps, to+1)
	return f.Sharded() && slices.ContainsFunc(steps, func(s *facts.Touch) bool {
		return strings.HasPrefix(s.Reply, "CLUSTERDOWN")
	})
}

// lastSuccess returns when a client made its last acquire that was granted before t, or 0. Its connections worked
// then, whatever had happened to them earlier.
func (f evidence) lastSuccess(client string, t int64) int64 {
	all := f.AcquisitionsOf(client)
	for _, a := range slices.Backward(all[:sort.Search(len(all), func(i int) bool { return all[i].Invoked >= t })]) {
		if a.Held() && a.Done <= t {
			return a.Invoked
		}
	}
	return 0
}

// isHarmless reports whether a fault cannot have left anything on the servers or kept any client from them: it is
// negligible, or was over when the clients had hardly begun.
func (f evidence) isHarmless(x *facts.Fault) bool {
	if f.IsNegligible(x.Cost()) {
		return true
	}
	if len(f.Acquisitions) == 0 || x.StopIndex < 0 {
		return false
	}
	first := f.Acquisitions[0]
	isBeforeCommands := len(f.Keys.Touches) > 0 && x.StopIndex < f.Keys.Touches[0].Index
	return x.StopIndex < first.InvokeIndex || isBeforeCommands && f.IsNegligible(x.Stop-first.Invoked)
}
