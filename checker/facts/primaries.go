package facts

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

// succession records when a node stopped being the primary of a failover unit.
type succession struct {
	Place // Key holds the failover unit
	t     int64
}

// Succeeded returns the first time at or after since when a Redis Cluster node stopped serving a key.
func (f *Facts) Succeeded(p Place, since int64) (int64, bool) {
	for _, s := range f.successions {
		if s.Place == p && s.t >= since {
			return s.t, true
		}
	}
	return 0, false
}
