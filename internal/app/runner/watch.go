package runner

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// createsUnderWatch reports whether a new access of a worker sets a key that the worker has watched, and then found
// missing. That has the effect of NX. The caller holds the mutex.
//
//	WATCH key; EXISTS key -> 0; MULTI; SET key; EXEC
func (r *run) createsUnderWatch(set *trace.Access) bool {
	if !set.ByWorker() || !set.Verb.Has(trace.Set) {
		return false
	}
	var before []string // the worker's latest commands on the key, beginning with the last
	for i := len(r.Accesses) - 1; i >= max(0, len(r.Accesses)-trace.MaxLookback) && len(before) < 2; i-- {
		a := &r.Accesses[i]
		if a.Location != set.Location || !a.ByWorker() || r.Events[a.Event].Worker != r.Events[set.Event].Worker {
			continue
		}
		if a.Exists() {
			return false
		}
		before = append(before, r.rawAccesses[i].command)
	}
	return slices.Equal(before, []string{"EXISTS", "WATCH"})
}
