package app

import (
	"fmt"
	"slices"
)

// These rules explain work that is not done, because a lock keeps everybody out.

// blocks reports whether the work is left undone while a hold keeps other workers out to the end.
func (v evidence) blocks(h *hold) bool {
	succeeded := slices.ContainsFunc(v.holds, func(o *hold) bool { return o.sameLock(h) && o.acquire > h.acquire })
	return !succeeded && v.Repeated < 0 && v.profile.Needed > 0 && (h.how == stillHeld || h.how == expired) &&
		slices.ContainsFunc(v.refused, func(i int) bool {
			return v.requests[i] == h.key && i > h.acquire && (v.Events[i].At > v.Exits[h.worker-1].At || !v.isAcknowledged(h))
		})
}

// isOnlyChange reports whether a lock that was left behind is all that the workers have changed,
// and the invariant holds if they change nothing. A marker may be meant to stay.
func (v evidence) isOnlyChange(h *hold) bool {
	for i, e := range v.Events {
		if e.At >= 0 && e.works() && v.requests[i] != h.key {
			return false
		}
	}
	return h.how == stillHeld && v.Repeated < 0 && v.profile.Needed == 0 && !v.lockOf(h).Persists
}

// leftWithoutTTL applies if such a lock has no expiry, also none in its value.
func (v evidence) leftWithoutTTL() *cause {
	for _, h := range v.holds {
		if h.persists && (v.blocks(h) || v.isOnlyChange(h)) && (v.lockOf(h).TTL > 0 || !timestamp.MatchString(v.Events[h.acquire].Text)) {
			return &cause{"interrupted", h.acquire, fmt.Sprintf("w%d left %s without a TTL, so no later worker can get it.", h.worker, v.shown(h.key))}
		}
	}
	return nil
}

// neverReleased applies if its holder has ended without a fault.
func (v evidence) neverReleased() *cause {
	for _, h := range v.holds {
		if v.Plan.Fault == NoFault && v.blocks(h) {
			return &cause{"race", h.acquire, fmt.Sprintf("w%d ended without releasing %s, and no later worker could get it.", h.worker, v.shown(h.key))}
		}
	}
	return nil
}

// refusedByItself returns a holder's first request that finds its own lock taken, or -1.
func (v evidence) refusedByItself(h *hold) int {
	for _, i := range v.refused {
		if v.isDuring(h, i) && v.requests[i] == h.key && v.Events[i].Thread == v.Events[h.acquire].Thread {
			return i
		}
	}
	return -1
}

// hasGuardedWork reports whether any worker has done work that needs a lock.
func (v evidence) hasGuardedWork() bool {
	for i := range v.Events {
		if v.needsLock(i) {
			return true
		}
	}
	return false
}

// retryMeetsOwnLock applies if an acquire is sent again after a lost reply, and the worker then does no work.
func (v evidence) retryMeetsOwnLock() *cause {
	for _, h := range v.holds {
		if h.acquire != v.Struck || v.Plan.Fault != LoseReply {
			continue
		}
		if i := v.refusedByItself(h); i >= 0 && (v.blocks(h) || h.how == stillHeld && !v.hasGuardedWork()) {
			return &cause{"interrupted", i, fmt.Sprintf("w%d's first attempt had acquired %s. Its second was refused, and nobody released the lock.", h.worker, v.shown(h.key))}
		}
	}
	return nil
}

// waitsForItself applies if a thread waits for a lock that it holds, until the lease ends.
func (v evidence) waitsForItself() *cause {
	for _, h := range v.holds {
		i := v.refusedByItself(h)
		if i >= 0 && h.how == expired && v.Plan.Fault == NoFault && v.lockOf(h).Released && v.Events[i].Thread != "" && v.Events[i].Line != v.Events[h.acquire].Line {
			return &cause{"race", i, fmt.Sprintf("w%d asked for %s while it held it%s, and its lease ended at %.3fs.", h.worker, v.shown(h.key), v.place(h.acquire), h.to.Seconds())}
		}
	}
	return nil
}
