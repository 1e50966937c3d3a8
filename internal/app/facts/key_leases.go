package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These functions derive the leases and the ending of a hold from the accesses to its key.

// observeLease records the lease that an access of the holder has left. If the key has both a TTL and a stored time
// that ends much earlier, then the TTL only cleans up.
func (f *Facts) observeLease(h *Hold, a *trace.Access) {
	if end, ok := f.storedEnd(h, a); ok && (h.IsPassive || len(h.Leases) == 0) && !ttlDecides(a, end) {
		h.IsPassive = true
		h.addLease(a.At, end)
		if a.Time != 0 {
			h.shortenLease(a.At, end)
		}
	}
	if h.IsPassive && !ttlDecides(a, h.LastLease().To) {
		return
	}
	if a.PTTL > 0 {
		h.IsPassive = false
		h.addLease(a.At, a.Deadline())
	}
}

// ttlDecides reports whether a key expires before a stored end, or at about that time.
func ttlDecides(a *trace.Access, end time.Duration) bool {
	return a.PTTL > 0 && (a.Deadline()-a.At)*9/10 <= end-a.At
}

// storedEnd returns the end of the lease that a holder's access stores as a time, and notes the hold's timing.
func (f *Facts) storedEnd(h *Hold, a *trace.Access) (end time.Duration, ok bool) {
	stored, e, lock := a.Time, &f.Events[a.Event], f.LockOf(h)
	if measured, isMeasured := f.Profile.Measured[h.Key.Pattern]; isMeasured {
		h.timing, h.timeout = Deadline, measured.Offset
		isAcquire := len(h.Leases) == 0
		if isAcquire {
			h.isEstimated = stored == 0
		}
		if h.isEstimated {
			return a.At + measured.Age, a.Changed || isAcquire
		}
		return f.TimeOf(trace.Value{Time: stored}) + measured.Offset, stored != 0
	}
	// The server does not report the scores of a large set, and a script may keep the time in a second key.
	mayBeUnreported := a.PTTL == trace.Persistent || a.Verb.Has(trace.SortedSet)
	mayStore := !a.Verb.Has(trace.Read) && !e.Got(trace.False)
	if stored == 0 && len(e.Times) > 0 && mayBeUnreported && mayStore {
		stored = slices.Max(e.Times)
	}
	if stored == 0 {
		return 0, false
	}
	at := f.TimeOf(trace.Value{Time: stored})
	if h.timing == Flag {
		h.timing, h.timeout = cmp.Or(lock.Timing, Stamp), lock.Timeout
		isAhead := at > a.At+trace.BriefPause && at < a.At+maxTimeout
		switch {
		case lock.Timing != Flag:
		case isAhead:
			h.timing = Deadline
		case f.Calm:
			h.timeout = f.timeoutBefore(a, stored)
		}
	}
	return at + h.timeout, h.timing == Deadline || h.timeout > 0
}

// timeoutBefore returns the age at which a worker takes a stamp for abandoned, or 0 if that is unknown. The age shows
// if the worker sends a cutoff with its own stamp, or just before it. For example, it removes the members older than
// "now - 30s" and then adds itself with "now", so the timeout is 30 seconds.
func (f *Facts) timeoutBefore(a *trace.Access, stamp int64) (timeout time.Duration) {
	times := f.Events[a.Event].Times
	if i := neighbor(f.Trace, a.Event, a.Key.Name, -1); i >= 0 && a.At-f.Events[i].At < trace.NoticeableDelay {
		times = slices.Concat(times, f.Events[i].Times)
	}
	for _, cutoff := range times {
		if age := time.Duration(stamp-cutoff) * time.Millisecond; age >= time.Second && age < maxTimeout {
			timeout = max(timeout, age)
		}
	}
	return timeout
}

// endingBy classifies the access that has removed a hold's token. isReplaced is true if it has added another.
func (f *Facts) endingBy(h *Hold, a *trace.Access, worker int, isReplaced bool) Ending {
	switch {
	case a.Verb.Has(trace.Expired):
		return Expired
	case worker == 0:
		return Lost
	case worker == h.Worker && !isReplaced:
		return Released
	case h.isOverdue(a.At + trace.ReplyTime):
		return Expired
	case isReplaced:
		return TakenOver
	case f.presentsToken(a.Event, h):
		return HandedBack
	}
	return Deleted
}

// releaseByExpiry ends each hold whose holder has cut its TTL to almost nothing after its work. A holder that has not
// begun to work, or that still renews or releases the lock, has shortened its lease by mistake.
//
//	w1  SET lock t1 NX PX 5000   work   PEXPIRE lock 1
func (f *Facts) releaseByExpiry() {
	for _, h := range f.Holds {
		if h.cutBy == 0 {
			continue
		}
		next := f.After(h.cutBy).FindIndex(func(i int) bool { return f.Mentions(i, h.Key) })
		isDone := next < 0 || f.SameShape(next, h.Acquire)
		if isDone && f.After(h.Acquire).UpTo(h.cutBy).AnyIndex(func(i int) bool { return !f.Mentions(i, h.Key) }) {
			h.finish(h.cutBy, f.Events[h.cutBy].At, Released)
		}
	}
}

// expireAbandoned changes the ending of the holds that a rival may have ended with good reason. A rival can have a
// timeout that the trace does not show, and the experiment in which rivals wait tests that.
func (f *Facts) expireAbandoned() {
	for _, h := range f.Holds {
		if (h.Ending == TakenOver || h.Ending == Deleted) && f.mayLookAbandoned(h) && f.wasExamined(h) {
			h.finish(h.End, h.To, Expired)
		}
	}
}

// mayLookAbandoned reports whether a rival may have seen a sign that the holder was gone, although no known lease had
// run out: an old stamp, a missing heartbeat, or the mere age of a lock without a lease.
func (f *Facts) mayLookAbandoned(h *Hold) bool {
	mayBeOutdated := f.DelayOf(h.Worker, trace.Delayed, 0, h.From) > trace.BriefPause
	if h.isEstimated {
		return f.wasAway(h) || h.LastLease().To <= h.To+stampPrecision/2
	}
	if h.IsPassive || (h.To-h.From < trace.BriefPause && !mayBeOutdated) {
		return false
	}
	hasTime := h.timing != Flag || len(f.Events[h.stored].Times) > 0
	switch {
	case len(h.Leases) == 0:
		return f.wasAway(h) || (hasTime && f.passesToRemover(h))
	case h.LastLease().To <= h.To+trace.ReplyTime: // other holders or an experiment have kept the key alive
		return hasTime || h.Ending == TakenOver
	}
	hasSign := (hasTime && h.timing != Deadline) || len(f.missedHeartbeats(h)) > 0
	return hasSign && f.wasAway(h) && f.passesToRemover(h)
}

// wasAway reports whether a fault or an order had held a holder up by the end of its hold.
func (f *Facts) wasAway(h *Hold) bool {
	wasHit := slices.ContainsFunc(f.Faults, func(fault trace.Fault) bool {
		return fault.Worker == h.Worker && fault.Event < h.End && !fault.IsBrief()
	})
	return wasHit || f.DelayOf(h.Worker, trace.AnyEffect, 0, h.To) > trace.BriefPause
}

// passesToRemover reports whether the worker that has ended a hold acquires the lock then or later.
func (f *Facts) passesToRemover(h *Hold) bool {
	return f.AnyHold(func(next *Hold) bool { return next.Follows(h) && next.Worker == f.Events[h.End].Worker })
}

// missedHeartbeats returns the patterns of the other keys that a holder has kept alive, that have expired during its
// hold, and that a rival has found missing just before the hold ended.
func (f *Facts) missedHeartbeats(h *Hold) (patterns []string) {
	deadlines := map[trace.Location]time.Duration{}
	for _, a := range f.Accesses {
		switch {
		case !a.ByWorker(), a.Location == h.Location, a.At > h.To:
		case f.Events[a.Event].Worker == h.Worker:
			if a.PTTL > 0 {
				deadlines[a.Location] = a.Deadline()
			}
		case deadlines[a.Location] > h.From+trace.BriefPause && !a.Exists() && h.To-a.At < trace.BriefPause:
			patterns = append(patterns, a.Key.Pattern)
		}
	}
	return patterns
}

// wasExamined reports whether the worker that has ended a hold can have seen its record. It has not if it sends a plain
// command, and has last looked at the lock before that hold began.
//
//	holder        acquire
//	rival    GET           SET
func (f *Facts) wasExamined(h *Hold) bool {
	if f.Events[h.End].Does(trace.Script | trace.Compare | trace.SortedSet) {
		return true
	}
	look := neighbor(f.Trace, h.End, h.Key.Name, -1)
	if look < 0 { // a lock without a lease may have one in another key
		return len(h.Leases) == 0
	}
	return f.Events[look].At >= h.From
}

// observeExpiry records the key's expiry after an access by any worker, and whether a worker other than the
// holder has moved the end of the lease. A waiter's script does not count, because it may extend the key when it
// joins the lock's queue.
func (f *Facts) observeExpiry(h *Hold, a *trace.Access, worker int) {
	gain, isPlain := a.Deadline()-h.expires, a.Verb.Has(trace.Expire)
	if h.IsPassive {
		gain, isPlain = f.TimeOf(trace.Value{Time: a.Time})+h.timeout-h.LastLease().To, false
	}
	hasLease := h.IsPassive || (h.TTL > 0 && !h.Persists && h.Token != "")
	switch {
	case !hasLease || f.withdrawn[a.Event]:
	case worker == h.Worker:
		endsAtOnce := a.PTTL >= 0 && a.Deadline()-a.At <= trace.BriefPause
		if endsAtOnce && a.Deadline() < h.expires-trace.BriefPause {
			h.cutBy = a.Event
		}
	case gain > trace.BriefPause/2 && (isPlain || f.renewsLostLease(a.Event, h)):
		h.ExtendedBy = append(h.ExtendedBy, a.Event)
	case gain < -trace.BriefPause && isPlain:
		h.ShortenedBy = append(h.ShortenedBy, a.Event)
	}
	h.Persists = a.PTTL == trace.Persistent
	h.expires = a.Deadline()
}
