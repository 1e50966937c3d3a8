package causes

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These rules explain what a worker does to another worker's lock.

// holdersAreUncertain reports whether ownership cannot be judged in this run: lost writes or a wrong clock
// can confuse even a correct lock, and an unattributed trace does not show which worker acted.
func holdersAreUncertain(f *facts.Facts) bool {
	return f.Had(trace.LostWrites|trace.ClockAhead) || f.Unattributed
}

// foreignRelease applies if a worker deletes the lock of a living holder, or makes it expire early.
//
//	w1   acquire                            write
//	w2            refused  delete
//	w3                             acquire         write
func foreignRelease(f *facts.Facts) *Evidence {
	for _, h := range f.Holds {
		request := removal(h)
		switch {
		case request < 0 || !f.Outlives(h) || f.LockOf(h).HandedOver:
		case h.IsClaim(): // no experiment tests this, so the release must have let somebody in
			if h.IsFollowed(f.Holds) {
				return describeRemoval(f, h, request)
			}
		default:
			withoutIt := trace.Experiment{Deletes: []trace.Hash{f.Events[request].Shape}}
			return describeRemoval(f, h, request).testedBy(withoutIt)
		}
	}
	return nil
}

// removal returns the request with which another worker has deleted a hold's key or made it expire early, or -1.
func removal(h *facts.Hold) int {
	switch {
	case h.Ending == facts.Deleted:
		return h.End
	case h.WasCutShort():
		return h.ShortenedBy[0]
	}
	return -1
}

func describeRemoval(f *facts.Facts, h *facts.Hold, request int) *Evidence {
	if h.Ending == facts.Expired {
		return at(request, "w%d made %s expire early while w%d held it.", f.Events[request].Worker, h.Key, h.Worker)
	}
	if h.IsClaim() {
		return at(request, "w%d released %s while w%d held it.", f.Events[request].Worker, h.Key, h.Worker)
	}
	return at(request, "w%d deleted %s while w%d held it.", f.Events[request].Worker, h.Key, h.Worker)
}

// deletedInUse applies if a worker that competes for a lock removes it while its holder relies on
// it. Taking over from a holder that was held up is allowed.
//
//	w1   acquire                   release -> 0
//	w2            refused  delete
func deletedInUse(f *facts.Facts) *Evidence {
	if holdersAreUncertain(f) {
		return nil
	}
	for _, h := range f.Holds {
		lock := f.LockOf(h)
		request, isLate := removal(h), isReleasedLate(f, h)
		if isLate {
			request = h.End
		}
		if request < 0 || lock.HandedOver || !lock.Exclusive || !f.ReliesOn(h) {
			continue
		}
		deleter := f.Events[request].Worker
		takesOver := f.AnyHold(func(next *facts.Hold) bool {
			return next.SameLock(h) && next.Worker == deleter && next.Acquire > request
		})
		competes := isLate || triedToAcquire(f, h, request)
		breaksStaleLock := takesOver && wasEverDelayed(f, h)
		if competes && !breaksStaleLock {
			return describeRemoval(f, h, request)
		}
	}
	return nil
}

// wasEverDelayed reports whether a holder was held up at any time before its hold ended.
func wasEverDelayed(f *facts.Facts, h *facts.Hold) bool {
	return f.DelayOf(h.Worker, trace.AnyEffect, 0, h.To) > 0
}

// triedToAcquire reports whether the worker of a request has asked for the lock of a hold before that request.
func triedToAcquire(f *facts.Facts, h *facts.Hold, request int) bool {
	worker := f.Events[request].Worker
	if h.IsClaim() { // a job that is taken back only runs again, which its queue may allow
		hasHeld := func(former *facts.Hold) bool { return former.Worker == worker && h.Follows(former) }
		wasRefused := func(i int) bool { return i < request && f.Events[i].Worker == worker && f.LockAt(i) == h.Key }
		return f.ClaimOf(h).IsReusable && (f.AnyHold(hasHeld) || slices.ContainsFunc(f.Refused, wasRefused))
	}
	return slices.ContainsFunc(f.Accesses, func(a trace.Access) bool {
		isEarlier := a.ByWorker() && a.Event < request
		return isEarlier && a.Key == h.Key && f.Events[a.Event].Worker == worker && f.SameShape(a.Event, h.Acquire)
	})
}

// isReleasedLate reports whether a lock without a TTL is deleted by its previous holder, which lost the lock
// to a takeover while paused and releases it on resuming.
//
//	w1   acquire  paused ..............  delete
//	w2                     takes over
func isReleasedLate(f *facts.Facts, h *facts.Hold) bool {
	if h.Ending != facts.TakenOver || !f.Events[h.End].Does(trace.Delete) || wasEverDelayed(f, h) {
		return false
	}
	return f.AnyHold(func(former *facts.Hold) bool {
		lostToHolder := h.Follows(former) && former.Ending == facts.TakenOver && f.WasPaused(former)
		return lostToHolder && former.Worker == f.Events[h.End].Worker && f.NextAcquire(former) > h.To
	})
}

// foreignExtension applies if a worker prolongs a lock that has another worker's token.
//
//	w1   acquire  lease ends           PEXPIRE
//	w2                        acquire
func foreignExtension(all *facts.Facts) *Evidence {
	f := all.Stored()
	if holdersAreUncertain(f) {
		return nil
	}
	for _, h := range f.Holds {
		lock := f.LockOf(h)
		if !f.IsKnownLock(h) || !lock.IsLease() || lock.Shared || lock.HandedOver {
			continue
		}
		for _, i := range h.ExtendedBy {
			previous := f.PreviousRequest(i)
			repairsMissingTTL := previous != nil && previous.Does(trace.TTL)
			holderLives := f.Exit(h.Worker).At > f.Events[i].At
			blocksWork := f.IsBroken() && blocks(f, h)
			if !repairsMissingTTL && (holderLives || blocksWork) {
				return at(i, "w%d extended %s while w%d held it.", f.Events[i].Worker, h.Key, h.Worker)
			}
		}
	}
	return nil
}

// overwritten applies if a worker replaces the token in a lock whose lease has not ended.
//
//	w1   GET -> nil              SET
//	w2               GET -> nil       SET
func overwritten(f *facts.Facts) *Evidence {
	for _, h := range f.Holds {
		if h.Ending == facts.TakenOver && isTakenWrongly(f, h) {
			return at(h.End, "w%d took %s from w%d, which had acquired it %s before.",
				f.Events[h.End].Worker, h.Key, h.Worker, format.Seconds(max(h.To-h.From, time.Millisecond)))
		}
	}
	if isUndisturbed := f.Calm || f.Ordered || f.LastFault().IsBrief(); !isUndisturbed || len(f.Faults) > 1 {
		return nil
	}
	for _, i := range f.Refused { // an overwrite with the same value looks like a refusal
		e := &f.Events[i]
		h := f.HolderThroughout(i, e.At)
		if h == nil || !f.IsKnownLock(h) || !f.LockOf(h).Released {
			continue
		}
		if e.Does(trace.Set) && e.Got(trace.OK) && e.Content == f.Events[h.Acquire].Content {
			return at(i, "w%d set %s while w%d held it.", e.Worker, h.Key, h.Worker)
		}
	}
	return nil
}

// isTakenWrongly reports whether the takeover of a hold came too early, and mattered.
func isTakenWrongly(f *facts.Facts, h *facts.Hold) bool {
	lock := f.LockOf(h)
	isExclusiveLease := f.IsKnownLock(h) && lock.IsLease() && !lock.Shared
	isUncertain := holdersAreUncertain(f) || h.MayBeReleased()
	if !isExclusiveLease || isUncertain || !f.Outlives(h) || !f.WasTakenEarly(h) {
		return false
	}
	goesOn := f.AfterEnd(h, func(i int) bool { return isGuardedWork(f, i) }) >= 0
	return f.IsBroken() || (goesOn && !staysOut(f, h.End))
}

func isGuardedWork(f *facts.Facts, event int) bool {
	return f.IsWork(event) && f.Profile.Guarded[f.Events[event].Site]
}

// staysOut reports whether a worker makes no use of the hold that a request has given it. A waiter whose GETSET comes
// second replaces the token too, but learns from the reply that it has lost.
func staysOut(f *facts.Facts, acquire int) bool {
	taker := f.FindHold(func(h *facts.Hold) bool { return h.Acquire == acquire })
	if taker == nil {
		return false
	}
	until := f.NextAcquire(taker)
	for i := acquire + 1; i < len(f.Events) && f.Events[i].At < until; i++ {
		switch {
		case f.Events[i].Worker != taker.Worker:
		case f.SameShape(i, acquire):
			return true
		case isGuardedWork(f, i):
			return false
		}
	}
	return true
}
