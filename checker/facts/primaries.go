package facts

import (
	"slices"
	"sort"
)

// In a Redis Cluster each key has its own primary, since slots fail over and migrate
// independently. This file determines which keys share a primary.

// Sharded reports whether the lock uses a Redis Cluster as one store, rather than its nodes
// individually.
func (f *Facts) Sharded() bool {
	return f.History.Header.Topology == "cluster" && f.Quorum() == 1
}

// OneCounts reports whether only one node, the primary, is authoritative for a key at a time.
func (f *Facts) OneCounts() bool {
	return f.History.Header.Replicates() || f.Sharded()
}

// failoverUnit identifies the keys that change their primary together: the key itself in a Redis
// Cluster, or "" for all keys of a replicated topology.
func (f *Facts) failoverUnit(key string) string {
	if f.Sharded() {
		return key
	}
	return ""
}

// succession records when a node stopped being the primary of a failover unit, and its successor.
type succession struct {
	Place     // Key holds the failover unit
	successor string
	t         int64
}

// successionsSince returns the changes of primary at or after t.
func (f *Facts) successionsSince(t int64) []succession {
	return f.successions[sort.Search(len(f.successions), func(i int) bool { return f.successions[i].t >= t }):]
}

// Succeeded returns the first time at or after since when a Redis Cluster node stopped serving a key.
func (f *Facts) Succeeded(p Place, since int64) (int64, bool) {
	for _, s := range f.successionsSince(since) {
		if s.Place == p {
			return s.t, true
		}
	}
	return 0, false
}

// Primaries returns the nodes that were the primary of a key at some time in [from, to]. It is empty if the primary
// had never changed by then.
func (f *Facts) Primaries(key string, from, to int64) (nodes []string) {
	unit := f.failoverUnit(key)
	upTo := f.successions[:len(f.successions)-len(f.successionsSince(to+1))]
	for _, s := range slices.Backward(upTo) {
		if s.Key != unit {
			continue
		}
		nodes = append(nodes, s.successor)
		if s.t < from {
			break
		}
		nodes = append(nodes, s.Node)
	}
	return nodes
}
