package runner

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// logIn repeats the preparation at the start of a probe, because a token from the first one may have expired. It
// returns the time at which the probe can start. As in [run.refill], a failure is ignored, and the keys in spared stay.
func (r *run) logIn(start time.Duration, spared ...string) time.Duration {
	time.Sleep(start - r.now())
	r.record(note(0, 0, prepareName+" runs again"))
	r.spared.Store(new(slices.Concat(r.setting.Pools, spared)))
	defer r.spared.Store(nil)
	servers := r.startAuxiliaries()
	if !r.isUnknown() {
		r.command(prepareCommand, servers)
	}
	r.killAuxiliaries(servers)
	return r.now().Truncate(time.Second) + time.Second
}

// hasAsked reports whether a probe, or a later one, has named a key of a request for a lock.
func (r *run) hasAsked(probe int, lock trace.Event) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	isLock := func(name string) bool { return slices.Contains(lock.Objects, name) }
	return r.Any(func(e *trace.Event) bool { return e.Worker >= probe && slices.ContainsFunc(e.Objects, isLock) })
}
