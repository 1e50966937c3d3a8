package facts

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// HasUnjudgedStates reports whether a worker takes a job through states such as "running", although no finding would
// report a job that a fault leaves in one of them; see [Course].
func (f *Facts) HasUnjudgedStates() bool {
	isState := func(event int) bool {
		hasLease := f.TouchesLock(event) && f.Profile.Locks[f.LockAt(event).Pattern].TTL > 0
		return !hasLease && !f.Events[event].IsStartup() && !f.IsBrokersOwn(event)
	}
	for _, s := range statusesOf(f.Trace) {
		first, last := s.writes[0], s.writes[len(s.writes)-1]
		changesState := s.isPlain && len(slices.Compact(s.shapes(f.Trace))) > 1 && isState(first)
		if changesState && (f.Profile.Workload.Loops() || hasEffect(f.Trace, first, last)) {
			return true
		}
	}
	// A server of the user's does not report its rows, so two commits of different updates stand for the states.
	updates := map[string]Use{}
	for _, u := range f.Uses() {
		if f.ReportsRows || u.Table == "" || u.Commit < 0 || f.Events[u.Event].Does(trace.Add) || !isState(u.Event) {
			continue
		}
		if earlier, ok := updates[u.Table]; ok && earlier.Commit != u.Commit && !f.SameShape(earlier.Event, u.Event) {
			return true
		}
		updates[u.Table] = u
	}
	return false
}
