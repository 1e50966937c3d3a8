package facts

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Reason is why a lease has ended while somebody relied on it.
type Reason int

// The reasons.
const (
	MarkerExpired   Reason = iota + 1 // nobody renews or releases the key, and a late worker set it again
	HolderPaused                      // the holder was suspended
	ReplyDelayed                      // the holder waited for a slow reply
	PrimaryMissing                    // Redis had no primary when a renewal was due
	ServerMissing                     // a server was down when a renewal was due
	HolderDelayed                     // another fault has held the holder up
	RenewalStopped                    // a fault has ended the renewals, although the work went on
	RenewalRejected                   // Redis has rejected the renewal, and no fault has held the holder up
	WorkTooLong                       // the work took longer than the lease, and no fault has held the holder up
)

// Lapse is the end of a lease that the program still relied on: the holder was still running, or the key was
// a marker ([RoleMarker]) that should have kept a later worker from repeating the work.
type Lapse struct {
	*Hold
	Reason Reason
	// Event is the index of the event that shows the reliance: the holder's action after the lease ended, or
	// the request that set the marker. It is -1 if the holder did nothing more.
	Event int
}

// LapseOf returns the lapse with which a hold has ended, or nil.
//
//	holder   acquire  paused, waiting or working ......  work
//	lease    |-------------------------|
//	rival                                 acquire
func (f *Facts) LapseOf(h *Hold) *Lapse {
	leaseEnded := h.Ending == Expired && !h.WasCutShort()
	if !leaseEnded || f.isMeantToExpire(h) || f.isHarmless(h) || f.isHarmlessOverrun(h) {
		return nil
	}
	isFollowed := h.IsFollowed(f.Holds)
	if !f.LockOf(h).IsLease() && !f.Calm && isFollowed {
		if write := f.overtakenWrite(h); write >= 0 {
			return &Lapse{h, HolderPaused, write}
		}
		return &Lapse{h, MarkerExpired, h.Acquire}
	}
	if !f.Outlives(h) || !f.IsAcknowledged(h) {
		return nil
	}
	active, certain := f.workAfterEnd(h)
	switch {
	case f.WasPaused(h):
		return &Lapse{h, HolderPaused, active}
	case f.delayDuring(h, trace.SlowReply) > 0:
		return &Lapse{h, ReplyDelayed, active}
	case active < 0 || !isFollowed:
		return nil
	case f.Calm || !f.mayHaveBeenHeldUp(h):
		return f.lapseWithoutDelay(h, active)
	}
	return f.lapseAfterFault(h, active, certain)
}

// overtakenWrite returns the write of a paused holder that rests on a read from its hold, although a rival has written
// the data since. It returns -1 if there is none. A worker that only came late would have read that rival's write.
func (f *Facts) overtakenWrite(h *Hold) int {
	if !f.WasPaused(h) {
		return -1
	}
	for _, x := range f.Interleavings() {
		if f.IsDuring(h, x.Read.Event) && f.Events[x.Between.Event].At > h.To {
			return x.Write.Event
		}
	}
	return -1
}

// isHarmless reports whether the end of a hold cannot be what broke the invariant: it came after the damage, or an
// experiment has cleared the key.
func (f *Facts) isHarmless(h *Hold) bool {
	isAfterDamage := f.PrintedTwice() && h.To > f.Events[f.Repeated].At
	return isAfterDamage || slices.Contains(f.Experiment.Cleared, h.Key.Pattern)
}

// isHarmlessOverrun reports whether the end of a lease cannot explain a failure. That is so if no rival has taken the
// lock. In a run with a fault it is also so if the program overruns this lease even without faults, and the fault has
// not hit the holder's work.
func (f *Facts) isHarmlessOverrun(h *Hold) bool {
	if !h.wasTaken() || !f.LockOf(h).Overruns || f.Calm {
		return !h.wasTaken()
	}
	onlyWaitsInReclaim := !f.Suffered(h.Worker, ^trace.SlowReply) && f.DelayedReclaim() != nil
	return onlyWaitsInReclaim || !f.Suffered(h.Worker, trace.AnyEffect)
}

// delayDuring returns how long faults with the given effects have held up a holder during its hold. A delay just before
// the acquire can count too: a worker that computes "now + 30s", is paused for 20 seconds and then stores that time has
// only 10 seconds of its lease left.
func (f *Facts) delayDuring(h *Hold, effects trace.Effect) time.Duration {
	from, usual := h.From, f.LockOf(h).TTL
	isShortened := h.IsPassive && h.TTL < usual-min(stampPrecision, usual/4)
	if isShortened || h.timing == Stamp {
		from = min(from, f.Events[h.Acquire].At) - trace.NoticeableDelay
	}
	return f.DelayOf(h.Worker, effects, from, h.To)
}

// mayHaveBeenHeldUp reports whether a fault or an order can have cost a holder time during its hold, if only
// through another worker for which it had to wait. A delay that was over before the hold cannot.
func (f *Facts) mayHaveBeenHeldUp(h *Hold) bool {
	if f.Ordered {
		return f.Blocked || slices.ContainsFunc(f.Unfocused().Refused, func(i int) bool { return f.IsDuring(h, i) })
	}
	return slices.ContainsFunc(f.Faults, func(fault trace.Fault) bool {
		from := f.Events[fault.Event].At
		wasOver := fault.Is(trace.Delayed) && from+fault.For <= h.From
		return from < h.To && !wasOver && !fault.IsBrief()
	})
}

// MinimumDelay returns about how long the holder must be held up for the lapse to occur, or 0 if that is not
// known. It is the rest of the lease, less the time that the holder would have needed anyway.
func (f *Facts) MinimumDelay(l *Lapse) time.Duration {
	end := l.LeaseEnd()
	rest := f.DelayOf(l.Worker, trace.Delayed, l.From, end)
	if hasNoLateWork := l.Event <= l.Acquire; hasNoLateWork || f.LockOf(l.Hold).Renewed {
		return rest
	}
	late := f.Events[l.Event].At
	working := late - end - f.DelayOf(l.Worker, trace.Delayed, end, late)
	return max(rest-working, 0)
}

// EverydayPause is a delay that any process meets, as in a garbage collection or on a busy host.
const EverydayPause = 200 * time.Millisecond

// NeedsOnlyEverydayPause reports whether a holder has lost its lease although nothing had delayed it for longer than
// [EverydayPause] by then. A delay before the hold counts too, because it may have shortened a lease that is a stored
// time.
func (f *Facts) NeedsOnlyEverydayPause(l *Lapse) bool {
	const delays = trace.Paused | trace.SlowReply
	return f.LockOf(l.Hold).IsLease() && !f.Had(^delays) && f.DelayOf(l.Worker, delays, 0, l.To) <= EverydayPause
}

// isMeantToExpire reports whether a hold's expiry is normal for its key, as it is for a throttle.
func (f *Facts) isMeantToExpire(h *Hold) bool {
	lock := f.LockOf(h)
	if lock.IsThrottle() && (f.Calm || f.LastFault().IsBrief()) {
		return true
	}
	return f.Calm && lock.Recurrences > 0 && !h.IsRenewed() && !f.AsksAfterLoss(h)
}

// workAfterEnd returns two events of a holder after its hold has ended. active best shows that the holder
// was still working, and certain is the first event that certainly needed the lock. Each is -1 if there is
// none.
func (f *Facts) workAfterEnd(h *Hold) (active, certain int) {
	if guarded := f.AfterEnd(h, f.NeedsLock); guarded >= 0 {
		checked := f.AfterEnd(h, func(i int) bool { return f.IsChecked(i) && f.IsCertainWork(i) })
		if checked >= 0 && f.IsFromFramework(guarded) { // a queue's own traffic explains nothing
			return checked, checked
		}
		return guarded, guarded
	}
	certain = -1
	if f.LockOf(h).Released { // otherwise the holder may be a former leader doing unrelated work
		certain = f.AfterEnd(h, f.IsCertainWork)
	}
	if active = f.AfterEnd(h, func(i int) bool { return f.IsWork(i) && !f.IsBackground(h, i) }); active < 0 {
		active = f.AfterEnd(h, f.IsWork)
	}
	if active < 0 {
		active = f.AfterEnd(h, func(i int) bool { return !f.SameShape(i, h.Acquire) })
	}
	return active, certain
}

// IsBackground reports whether a holder has also made an unchecked request before its hold, as it does with a
// heartbeat.
func (f *Facts) IsBackground(h *Hold, event int) bool {
	isAlike := func(e *trace.Event) bool { return e.Site == f.Events[event].Site }
	return !f.IsChecked(event) && f.EventsOf(h.Worker).Find(isAlike) < h.Acquire
}

// lapseWithoutDelay returns the lapse of a holder that nothing has held up.
func (f *Facts) lapseWithoutDelay(h *Hold, active int) *Lapse {
	if f.Rejection(h) != "" {
		return &Lapse{h, RenewalRejected, active}
	}
	return &Lapse{h, WorkTooLong, active}
}

// lapseAfterFault returns the lapse of a holder that a fault may have held up. A renewer is expected to survive one
// failure, and an outage that leaves it half a lease.
func (f *Facts) lapseAfterFault(h *Hold, active, certain int) *Lapse {
	fault := f.LastFault()
	hadNoTimeToRenew := f.Restored > h.To-h.TTL/2
	wasHit := fault.Worker == h.Worker || fault.Is(trace.Restarted)
	wasHitOnce := wasHit && !fault.Is(trace.Delayed) && !f.HadPair()
	switch {
	case fault.Is(trace.Restarted) && f.Rejection(h) != "":
		return &Lapse{h, RenewalRejected, active}
	case fault.Is(trace.NoPrimary) && hadNoTimeToRenew:
		return &Lapse{h, PrimaryMissing, active}
	case fault.Is(trace.ServerDown) && hadNoTimeToRenew:
		return &Lapse{h, ServerMissing, active}
	case wasHitOnce && f.LockOf(h).Renewed && certain >= 0:
		return &Lapse{h, RenewalStopped, certain}
	}
	return &Lapse{h, HolderDelayed, active}
}

// RecursAfterExpiry reports whether a key with one of these patterns has expired, and was then set again.
func (f *Facts) RecursAfterExpiry(patterns []string) bool {
	holds := slices.Concat(f.Holds, f.OtherHolds())
	return slices.ContainsFunc(holds, func(h *Hold) bool {
		return slices.Contains(patterns, h.Key.Pattern) && h.Ending == Expired && h.IsFollowed(holds)
	})
}

// LapseOfOtherKey returns the lapse of a key that is not a lock but that the program may rely on, such as a
// heartbeat. It returns nil unless such a key expired in a run with a fault or a forced order.
func (f *Facts) LapseOfOtherKey() *Lapse {
	if f.Calm || f.LastFault().IsBrief() || len(f.Profile.Others) == 0 {
		return nil
	}
	wasDelayed := f.Ordered || f.LastFault().Is(trace.Delayed)
	holds := f.OtherHolds()
	for _, h := range holds {
		key := f.Profile.Others[h.Key.Pattern]
		showsLiveness := key.Role == RoleHeartbeat || key.Role == RoleStatus || (key.Role == RoleIdle && key.Exclusive)
		preventsRerun := key.Role == RoleMarker || (key.Role == RoleThrottle && key.Exclusive && wasDelayed)
		switch {
		case h.Ending != Expired || f.isHarmless(h):
		case showsLiveness && f.WasPaused(h):
			return &Lapse{h, HolderPaused, h.Acquire}
		case preventsRerun && h.IsFollowed(holds):
			return &Lapse{h, MarkerExpired, h.Acquire}
		}
	}
	return nil
}

// WasPaused reports whether a holder was paused during its hold, or had to wait for its turn.
func (f *Facts) WasPaused(h *Hold) bool { return f.delayDuring(h, trace.Paused) > 0 }

// Rejection returns the error code of the holder's last request about its lock before the hold
// ended, or "" if Redis accepted that request.
func (f *Facts) Rejection(h *Hold) (code string) {
	for i, e := range f.After(h.Acquire).Until(h.To) {
		if f.Mentions(i, h.Key) {
			code = e.Rejection
		}
	}
	return code
}

// AsksAbout reports whether a request touches the lock of a hold without trying to acquire it, as a renewal,
// a release or an ownership check does. FLUSHDB touches the lock without being about it.
func (f *Facts) AsksAbout(h *Hold, event int) bool {
	e := &f.Events[event]
	isAimed := len(e.Objects) > 0 || e.Does(trace.Script) || e.Kind != trace.Redis
	return isAimed && f.IsOn(event, h.Key) && !f.SameShape(event, h.Acquire)
}

// AsksAfterLoss reports whether a worker tries to renew or release a hold that has ended. If
// another of its threads has the lock by then, only the token shows which hold a request means.
func (f *Facts) AsksAfterLoss(h *Hold) bool {
	tokens, until := f.Events[h.Acquire].Tokens, f.NextAcquire(h)
	for i, e := range f.After(h.Acquire) {
		if e.At >= until && len(tokens) == 0 {
			break
		}
		hasToken := len(tokens) > 0 && slices.Contains(e.Tokens, tokens[0])
		meansThisHold := e.At < until || hasToken
		if e.End() > h.To && f.AsksAbout(h, i) && meansThisHold {
			// Two acquires with binary arguments do not have the same shape.
			isAcquire := f.AnyHold(func(next *Hold) bool { return next.Acquire == i && next.Token != h.Token })
			return !isAcquire || hasToken
		}
	}
	return false
}

// ReliesOn reports whether a worker goes on as if it still had a lease that it has lost.
func (f *Facts) ReliesOn(h *Hold) bool {
	isLease := f.IsKnownLock(h) && f.LockOf(h).IsLease()
	return isLease && f.Outlives(h) && f.IsAcknowledged(h) && f.AsksAfterLoss(h)
}
