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
	leaseEnded := (h.Ending == Expired && !h.WasCutShort()) || (h.Ending == TakenOver && !f.WasTakenEarly(h))
	if !leaseEnded || f.isMeantToExpire(h) || f.isHarmless(h) || f.isHarmlessClaim(h) {
		return nil
	}
	isFollowed := h.IsFollowed(f.Holds)
	if !f.LockOf(h).IsLease() && !f.Calm && isFollowed {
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

// isHarmless reports whether the end of a hold cannot be what broke the invariant: it came after the damage, or an
// experiment has cleared the key.
func (f *Facts) isHarmless(h *Hold) bool {
	isAfterDamage := f.PrintedTwice() && h.To > f.Events[f.Repeated].At
	return isAfterDamage || slices.Contains(f.Experiment.Cleared, h.Key.Pattern)
}

// isHarmlessClaim reports whether the end of a claim explains nothing: nobody has taken it, or it is also lost
// without a fault and without harm, and no fault has hit its holder's work.
func (f *Facts) isHarmlessClaim(h *Hold) bool {
	if !h.wasTaken || !f.LockOf(h).Overruns || f.Calm {
		return h.IsClaim() && !h.wasTaken
	}
	onlyWaitsInSweep := !f.Suffered(h.Worker, ^trace.SlowReply) && f.DelayedSweep() != nil
	return onlyWaitsInSweep || !f.Suffered(h.Worker, trace.AnyEffect)
}

// delayDuring returns how long a holder was held up during its hold, in one of these ways. A deadline in a value
// is computed before the acquire, so a delay up to the acquire also counts for a lock that was taken over,
// and for a claim that has lost some of its time.
func (f *Facts) delayDuring(h *Hold, effects trace.Effect) time.Duration {
	from := h.From
	if h.Ending == TakenOver {
		from -= 2 * trace.ReplyTime
	}
	if h.IsClaim() && len(h.Leases) > 0 && h.TTL < f.LockOf(h).TTL-stampPrecision {
		from = min(from, f.Events[h.Acquire].At) - 2*trace.ReplyTime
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
	end := f.LeaseEnd(l.Hold)
	rest := f.DelayOf(l.Worker, trace.Delayed, l.From, end)
	if hasNoLateWork := l.Event <= l.Acquire; hasNoLateWork || f.LockOf(l.Hold).Renewed {
		return rest
	}
	late := f.Events[l.Event].At
	working := late - end - f.DelayOf(l.Worker, trace.Delayed, end, late)
	return max(rest-working, 0)
}

// LeaseEnd returns when the lease of an ended hold was over: at its expiry, or at the latest time in its value.
// The result is not after the hold's start if that is not known.
func (f *Facts) LeaseEnd(h *Hold) time.Duration {
	if h.Ending == Expired {
		return h.To
	}
	if h.IsClaim() {
		return max(h.LeaseEndAt(h.To), h.From)
	}
	latest := slices.Max(append([]int64{0}, f.Events[h.stored].Times...))
	return max(time.UnixMilli(latest).Sub(f.TimeOfDay(0)), h.From)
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
	site := f.Events[event].Site
	first := f.Find(func(e *trace.Event) bool { return e.Worker == h.Worker && e.Site == site })
	return !f.IsChecked(event) && first < h.Acquire
}

// lapseWithoutDelay returns the lapse of a holder that nothing has held up, or nil.
func (f *Facts) lapseWithoutDelay(h *Hold, active int) *Lapse {
	switch {
	case h.Ending == TakenOver:
		return nil
	case f.Rejection(h) != "":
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

// WasTakenEarly reports whether the lease of a hold that was [TakenOver] cannot have ended by then. An early
// takeover is a bug, and any other is at worst a limit.
//
//	early   acquire  takeover                          no lease is that short
//	early   acquire  paused ......  takeover  deadline
//	early   acquire  running .....  takeover           the value has no deadline
//	due     acquire  paused ......  takeover           the value has no deadline
//	due     acquire  running .....  deadline  takeover
func (f *Facts) WasTakenEarly(h *Hold) bool {
	end := f.LeaseEnd(h)
	deadlineHasPassed := end > h.From+trace.BriefPause && end <= h.To
	mayBeOutdated := f.DelayOf(h.Worker, trace.Delayed, 0, h.From) > trace.BriefPause
	wasTakenAtOnce := h.To-h.From < trace.BriefPause && !mayBeOutdated
	switch {
	case deadlineHasPassed:
		return false
	case wasTakenAtOnce, f.wasTakenUnseen(h), h.IsClaim():
		return true
	case f.Calm:
		return false
	}
	wasHeldUp := f.delayDuring(h, trace.Delayed) > 0 || f.mayHaveBeenHeldUp(h)
	times := f.Events[h.stored].Times
	deadlineLayAhead := len(times) > 0 && time.UnixMilli(slices.Min(times)).After(f.TimeOfDay(h.To))
	isAbandoned := !f.Outlives(h) && len(times) > 0
	return deadlineLayAhead || !(wasHeldUp || isAbandoned)
}

// wasTakenUnseen reports whether a plain command has ended a hold, and its worker had last looked at the lock before
// that hold began.
//
//	holder        acquire
//	rival    GET           SET
func (f *Facts) wasTakenUnseen(h *Hold) bool {
	look := f.PreviousRequest(h.End)
	if look == nil || !f.Events[h.End].Does(trace.Set|trace.Delete) {
		return false
	}
	return look.At < h.From && slices.Contains(look.Objects, h.Key.Name)
}

// Rejection returns the error code of the holder's last request about its lock before the hold
// ended, or "" if Redis accepted that request.
func (f *Facts) Rejection(h *Hold) (code string) {
	for i := h.Acquire + 1; i < len(f.Events); i++ {
		if e := &f.Events[i]; e.At < h.To && e.Worker == h.Worker && f.Mentions(i, h.Key) {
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
	return isAimed && f.LockAt(event) == h.Key && !f.SameShape(event, h.Acquire)
}

// AsksAfterLoss reports whether a worker tries to renew or release a hold that has ended. If
// another of its threads has the lock by then, only the token shows which hold a request means.
func (f *Facts) AsksAfterLoss(h *Hold) bool {
	tokens := f.Events[h.Acquire].Tokens
	until := f.NextAcquire(h)
	for i := h.Acquire + 1; i < len(f.Events); i++ {
		e := &f.Events[i]
		if e.At >= until && len(tokens) == 0 {
			break
		}
		meansThisHold := e.At < until || slices.Contains(e.Tokens, tokens[0])
		if e.Worker == h.Worker && e.At > h.To && f.AsksAbout(h, i) && meansThisHold {
			// Two acquires with binary arguments do not have the same shape.
			isAcquire := f.AnyHold(func(next *Hold) bool { return next.Acquire == i && next.Token != h.Token })
			return !isAcquire
		}
	}
	return false
}

// ReliesOn reports whether a worker goes on as if it still had a lease that it has lost.
func (f *Facts) ReliesOn(h *Hold) bool {
	isLease := f.IsKnownLock(h) && f.LockOf(h).IsLease()
	return isLease && f.Outlives(h) && f.IsAcknowledged(h) && f.AsksAfterLoss(h)
}
