package causes

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules explain work that is not done, because a lock keeps everybody out.

// refusesProbe applies if a lock that was left behind has refused a worker an hour later.
//
//	w1  SETNX lock -> 1, crashes before EXPIRE
//	w2  an hour later                           SETNX lock -> 0
func refusesProbe(f *facts.Facts) *Evidence {
	h := f.Stuck()
	if h == nil || !f.IsKnownLock(h) {
		return nil
	}
	if f.ProbeWorksBeside(h) {
		const summary = "w%d left its permit of %s without a TTL, and that permit was still taken an hour later."
		return at(h.Acquire, summary, h.Worker, h.Key)
	}
	probes := "a worker that started an hour later"
	refused := map[int]bool{} // a probe whose login has expired has not asked
	for _, i := range f.Refused {
		if worker := f.Events[i].Worker; worker > f.Workers {
			refused[worker] = true
		}
	}
	if n := len(refused); n > 1 {
		probes = fmt.Sprintf("%d workers that started an hour or more later", n)
	}
	return at(h.Acquire, "w%d left %s without a TTL, and %s could not get it.", h.Worker, h.Key, probes)
}

// blocks reports whether a hold may explain missing work: it is the lock's last hold, was never released,
// and refused a request after its holder had exited or had missed the reply that granted the lock.
func blocks(f *facts.Facts, h *facts.Hold) bool {
	isUnreleased := h.Ending == facts.StillHeld || h.Ending == facts.Expired
	demandsWork := !f.PrintedTwice() && f.Profile.Needed > 0
	return f.IsLast(h) && isUnreleased && demandsWork && slices.ContainsFunc(f.Refused, func(i int) bool {
		isOrphan := f.Events[i].At > f.Exit(h.Worker).At || !f.IsAcknowledged(h)
		return f.IsOn(i, h.Key) && i > h.Acquire && isOrphan
	})
}

// isOnlyChange reports whether a lock that was left held is the only checked data that the workers have changed,
// so that the lock itself must be what breaks the invariant. Keys that normally stay without a TTL do not count.
func isOnlyChange(f *facts.Facts, h *facts.Hold) bool {
	changesOther := func(i int) bool {
		return !f.Events[i].IsStartup() && f.Events[i].Works() && f.IsChecked(i) && !f.IsOn(i, h.Key)
	}
	isLeft := h.Ending == facts.StillHeld && !f.LockOf(h).Persists
	return isLeft && !f.PrintedTwice() && f.Profile.Needed == 0 && !f.All().AnyIndex(changesOther)
}

// leftWithoutTTL applies if a lock that keeps everybody out has no expiry, not even in its value.
func leftWithoutTTL(f *facts.Facts) *Evidence {
	for _, h := range f.Holds {
		hasExpiryInValue := h.IsPassive || (f.LockOf(h).TTL == 0 && len(f.Events[h.Acquire].Times) > 0)
		if !h.Persists || hasExpiryInValue {
			continue
		}
		if blocks(f, h) || isOnlyChange(f, h) {
			return at(h.Acquire, "w%d left %s without a TTL, and nobody released it.", h.Worker, h.Key)
		}
	}
	return nil
}

// neverReleased applies if the holder of a lock that keeps everybody out has ended without a fault.
func neverReleased(f *facts.Facts) *Evidence {
	if h := f.FindHold(func(h *facts.Hold) bool { return f.Calm && blocks(f, h) }); h != nil {
		return at(h.Acquire, "w%d ended without releasing %s, and no later worker got it.", h.Worker, h.Key)
	}
	return nil
}

// refusedByItself returns the first request in which a thread finds its own lock taken, or -1.
func refusedByItself(f *facts.Facts, h *facts.Hold) int {
	return f.During(h).FindIndex(func(i int) bool {
		return f.IsRefused(i) && f.IsOn(i, h.Key) && f.Events[i].Thread == f.Events[h.Acquire].Thread
	})
}

// retryMeetsOwnLock applies if an acquire is sent again after a lost reply, and the worker then does no work.
//
//	w1  SET lock NX -> (the reply is lost)
//	w1  SET lock NX -> nil, gives up
func retryMeetsOwnLock(f *facts.Facts) *Evidence {
	fault := f.LastFault()
	for _, h := range f.Holds {
		if !fault.Is(trace.LostReply) || h.Acquire != fault.Event {
			continue
		}
		retry := refusedByItself(f, h)
		isUnused := h.Ending == facts.StillHeld && !f.Since(h.Acquire).AnyIndex(f.NeedsLock)
		if retry >= 0 && (isUnused || blocks(f, h)) {
			return at(retry, "w%d's first attempt had acquired %s. "+
				"Its second was refused, and nobody released the lock.", h.Worker, h.Key)
		}
	}
	return nil
}

// waitsForItself applies if a thread waits for a lock that it holds, until the lease ends.
//
//	w1  outer function  acquires
//	w1  inner function  is refused, is refused, ...
//	                    the lease ends
func waitsForItself(f *facts.Facts) *Evidence {
	for _, h := range f.Holds {
		if !f.Calm || h.Ending != facts.Expired || !f.LockOf(h).Released {
			continue
		}
		i := refusedByItself(f, h)
		if i >= 0 && f.Events[i].Thread != "" && f.Events[i].Line != f.Events[h.Acquire].Line {
			return at(i, "w%d asked for %s while it held it%s, and its lease ended at %.3fs.",
				h.Worker, h.Key, place(f, h.Acquire), h.To.Seconds())
		}
	}
	return nil
}
