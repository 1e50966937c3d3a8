package facts

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// LeftBehind returns a hold that will never expire and that its worker has left behind, although
// its lock is normally released or has a TTL. It returns nil if there is none. A claim is left to the
// recovery check, because it may end in ways that the trace does not show. So is a lease that outlasts the probe.
func (f *Facts) LeftBehind() *Hold {
	const longLease = trace.ProbeDelay * 9 / 10 // a measured lease is a little shorter than the real one
	return f.FindHold(func(h *Hold) bool {
		lock := f.LockOf(h)
		isUnreleased := (h.TTL == 0 || (h.IsPassive && h.Persists)) && lock.Released
		lacksUsualTTL := h.Persists && lock.TTL > 0 && !lock.Persists && !f.Calm
		mayEndLater := h.IsClaim() || (h.IsPassive && h.LastLease().To-h.LastLease().From >= longLease)
		return h.Ending == StillHeld && !mayEndLater && !f.Exit(h.Worker).Stopped && (isUnreleased || lacksUsualTTL)
	})
}

// Stuck returns the hold that was left behind, if it has also refused a probe. Some locks keep their expiry in the
// value, so only that refusal proves that the lock stays taken.
func (f *Facts) Stuck() *Hold {
	h := f.LeftBehind()
	if h == nil || (!f.Probed && h.Acquire != f.Probe.Acquire) { // the probe has taken the lock over
		return nil
	}
	refusesProbe := func(i int) bool { return f.Events[i].Worker > f.Workers && f.Mentions(i, h.Key) }
	if !slices.ContainsFunc(f.Refused, refusesProbe) {
		return nil
	}
	return h
}

// ProbeWorksBeside reports whether a probe does the work although a hold remains, as with a semaphore that has further
// permits. Its release then finds the key taken, which looks like a refusal.
func (f *Facts) ProbeWorksBeside(h *Hold) bool {
	return f.Since(h.Acquire).Any(func(e *trace.Event) bool {
		return e.Worker > f.Workers && f.Profile.Checked[e.Site] && (e.Kind == trace.Output || e.Works())
	})
}
