package facts

import "slices"

// LeftBehind returns a hold that will never expire and that its worker has left behind, although
// its lock is normally released or has a TTL. It returns nil if there is none. A claim is left to the
// recovery check, because it may end in ways that the trace does not show.
func (f *Facts) LeftBehind() *Hold {
	return f.FindHold(func(h *Hold) bool {
		lock := f.LockOf(h)
		isUnreleased := (h.TTL == 0 || (h.IsPassive && h.Persists)) && lock.Released
		lacksUsualTTL := h.Persists && lock.TTL > 0 && !lock.Persists && !f.Calm
		return h.Ending == StillHeld && !h.IsClaim() && !f.Exit(h.Worker).Stopped && (isUnreleased || lacksUsualTTL)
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
