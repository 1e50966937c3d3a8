package program

import "sync/atomic"

// hold is what a thread and its watchdog know about their lease.
type hold struct {
	// end is the deadline in milliseconds.
	end                atomic.Int64
	isReleased, isLost atomic.Bool
}

// recall sets $held to the time that the holder has last stored.
func (t *thread) recall(h *hold) { t.vars["$held"] = t.storedTime(h.end.Load()) }

// hasLost reports whether the thread gives up its work, because its lease is gone.
func (t *thread) hasLost(h *hold) bool { return h != nil && h.isLost.Load() && t.Bug != lossIgnored }

// TryLock makes one attempt to get the lock, and keeps it.
func (p *Process) TryLock(h Host) (bool, error) {
	t := p.newThread(h)
	t.vars["$token"] = t.newToken()
	held, err := t.tryAcquire()
	return held != nil, err
}

// acquire returns nil if the thread does not get the lock. A waiter with a timeout gives up after half a lease.
func (t *thread) acquire() (*hold, error) {
	const pollsPerLease = 8
	t.vars["$token"] = t.newToken()
	for polls := 0; ; polls++ {
		h, err := t.tryAcquire()
		hasTimedOut := t.Wait == "timeout" && polls == pollsPerLease/2
		switch {
		case h != nil, err != nil, t.Wait == "skip":
			return h, err
		case hasTimedOut && t.Bug == stealOnTimeout:
			t.remove()
			return t.tryAcquire()
		case hasTimedOut:
			return nil, nil
		}
		t.Sleep(t.ttl / pollsPerLease)
	}
}

func (t *thread) tryAcquire() (*hold, error) {
	end := t.readClock()
	if isHeld, err := t.take(); !isHeld {
		return nil, err
	}
	t.report(Acquired)
	h := &hold{}
	h.end.Store(end)
	return h, nil
}

func (t *thread) take() (bool, error) {
	switch t.Bug {
	case racyAcquire:
		return t.separately(t.lock.racy)
	case splitExpire:
		return t.separately(t.lock.split)
	case noExpiry:
		return t.takeAndRead(t.lock.forever)
	}
	isHeld, err := t.takeAndRead(t.lock.acquire)
	if isRefused := !isHeld && err == nil; isRefused && t.lock.takeOver != nil {
		return t.lock.takeOver(t)
	}
	return isHeld, err
}

// keepRenewing is the watchdog. It survives errors for as long as the lease lasts.
func (t *thread) keepRenewing(h *hold) {
	interval := t.ttl * 2 / 7
	for t.Sleep(interval); !h.isReleased.Load(); t.Sleep(interval) {
		isHeld, err := t.renew(h)
		switch {
		case isHeld:
		case err != nil && t.Bug == renewerDies:
			return
		case err == nil, t.Now().UnixMilli() >= h.end.Load():
			h.isLost.Store(true)
			return
		}
	}
}

func (t *thread) renew(h *hold) (bool, error) {
	step := t.lock.renew
	if t.Bug == blindRenew {
		step = succeeds(t.lock.prolong)
	}
	end := t.readClock()
	t.recall(h)
	isHeld, err := t.atomically(step)
	if isHeld {
		t.report(Extended)
		h.end.Store(end)
	}
	return isHeld, err
}

// release ignores errors, because the lease ends anyway.
func (t *thread) release(h *hold) {
	if !h.isReleased.Swap(true) {
		t.unlock(h)
	}
}

func (t *thread) unlock(h *hold) {
	t.report(Finished)
	t.recall(h)
	switch t.Bug {
	case noExpiry:
		t.bestEffort(t.lock.undo)
	case blindRelease:
		t.remove()
	case racyRelease:
		if isHeld, _ := t.atomically(t.lock.owns); isHeld {
			t.remove()
		}
	default:
		if wasHeld, _ := t.atomically(t.lock.release); wasHeld {
			t.report(Removed)
		}
	}
}

// remove frees the lock, whoever has it.
func (t *thread) remove() {
	if _, err := t.do(t.lock.remove); err == nil {
		t.report(Removed)
	}
}
