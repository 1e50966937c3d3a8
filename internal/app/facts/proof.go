package facts

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Caches, counters and flags are also set with NX, and any worker may delete them. So the runs without faults
// must show that a key is a lock: a worker that finds it taken stays out of the holder's work.

// Proof is what the use of a key shows about whether it is a lock.
type Proof struct {
	// Excludes is true if a refused worker has left out something that the holder does. Proven is true if that
	// worker has also made none of the writes that the holder makes only under the lock.
	Excludes, Proven bool
	// Intruded is true if a refused worker has made such a write.
	Intruded bool `json:",omitempty"`
	// Scripted is true if a script has released the key by its token.
	Scripted bool
	// Ignored is true if a refused worker has done everything that the holder does.
	Ignored bool
	// Bypassed is true if a refused worker has gone on to the work that the invariant reads. Incidental is true if
	// that worker has left out something else, as it leaves out a line of the log for a throttle.
	Bypassed, Incidental bool
}

// isLikely reports whether the key is more likely to be a lock than not.
func (p Proof) isLikely() bool { return p.Excludes || (p.Scripted && !p.Ignored) }

// IsKnownLock reports whether a hold's key may be judged as a lock: the user has declared it, or its use has
// proven it. If the invariant is broken, any key may be blamed, because an experiment can test that.
func (f *Facts) IsKnownLock(h *Hold) bool {
	return f.IsDamaged() || f.IsProvenLock(h) || h.Key.Pattern == f.assumed
}

// IsProvenLock reports whether a hold's key is a lock, whatever becomes of the invariant.
func (f *Facts) IsProvenLock(h *Hold) bool { return len(f.Profile.Declared) > 0 || f.LockOf(h).Proven }

// Assuming returns the facts as they would be if a key were known to be a lock.
func (f *Facts) Assuming(key trace.Key) *Facts {
	return f.derive(func(derived *Facts) { derived.assumed = key.Pattern })
}

// LikelyLocks returns one key for each lock that is likely to be a lock, but is not known to be one.
func (f *Facts) LikelyLocks() (keys []trace.Key) {
	for _, h := range f.Stored().Holds {
		isListed := slices.ContainsFunc(keys, func(k trace.Key) bool { return k.Pattern == h.Key.Pattern })
		if !isListed && !f.IsKnownLock(h) && f.LockOf(h).isLikely() {
			keys = append(keys, h.Key)
		}
	}
	return keys
}

// HasLikelyLock reports whether any key is used as a lock is.
func (p *Profile) HasLikelyLock() bool { return p.anyLock(Lock.isLikely) }

// HasProvenLock reports whether [Facts.IsProvenLock] holds for any key.
func (p *Profile) HasProvenLock() bool {
	return len(p.Declared) > 0 || p.anyLock(func(l Lock) bool { return l.Proven })
}

// learn adds what a hold and the workers that it has refused show.
func (p *Proof) learn(f *Facts, h *Hold) {
	isReleased := h.Ending == Released || h.Ending == HandedBack
	p.Scripted = p.Scripted || (isReleased && h.Token != "" && f.Events[h.End].Does(trace.Script|trace.Compare))
	switch {
	case h.Ending == TakenOver:
	case f.fillsCache(h): // a cache hit also saves some work, so what a rival leaves out proves nothing
		var rivals Proof
		rivals.learnFromRivals(f, h)
		p.Bypassed, p.Incidental = p.Bypassed || rivals.Bypassed, p.Incidental || rivals.Bypassed
	default:
		p.learnFromRivals(f, h)
	}
}

// learnFromRivals compares the work of a holder with the work of each worker that it has refused.
func (p *Proof) learnFromRivals(f *Facts, h *Hold) {
	work := f.sitesAfter(h.Acquire, h.Key)
	compared := map[int]bool{}
	for _, i := range f.Refused {
		rival := &f.Events[i]
		isDuringHold := rival.At <= h.To && f.mayArriveAfterAcquire(i, h) && f.IsOn(i, h.Key)
		if !isDuringHold || compared[rival.Worker] || !f.isAttempt(i, h) {
			continue
		}
		// The work cannot be compared if the holder has none, or if the rival is another thread of the holder.
		if len(work) == 0 || rival.Worker == h.Worker {
			hasOtherToken := rival.Write && f.SameShape(i, h.Acquire) && rival.Content != f.Events[h.Acquire].Content
			p.Excludes, p.Proven = p.Excludes || hasOtherToken, p.Proven || hasOtherToken
			continue
		}
		compared[rival.Worker] = true
		p.compare(f, h, work, f.sitesAfter(i, h.Key))
	}
}

// mayArriveAfterAcquire reports whether the server may have got a request after the acquire of a hold. Events are in
// the order of sending, and the network can let an acquire overtake the request of a rival.
func (f *Facts) mayArriveAfterAcquire(request int, h *Hold) bool {
	if request < h.Acquire {
		return f.Events[request].End() > h.From
	}
	return request != h.Acquire
}

// compare adds what follows from the work of a holder and of a worker that it has refused.
func (p *Proof) compare(f *Facts, h *Hold, work, rivalWork map[trace.Hash]int) {
	var shared []int
	for site, event := range work {
		if _, ok := rivalWork[site]; ok {
			shared = append(shared, event)
		}
	}
	skips := len(shared) < len(work)
	hasIntruded := slices.ContainsFunc(shared, func(event int) bool { return f.writesOnlyWhileHeld(h, event) })
	p.Ignored = p.Ignored || !skips
	p.Excludes = p.Excludes || skips
	p.Proven = p.Proven || (skips && !hasIntruded)
	p.Intruded = p.Intruded || hasIntruded
	if !p.Incidental && slices.ContainsFunc(shared, f.leadsToCheckedWork) {
		p.Bypassed, p.Incidental = true, skips
	}
}

// HasCompeted reports whether the worker of a request has held the lock of a hold before, or has asked for it in vain.
// A job that is taken back from its worker only runs again, which its queue may allow, so it has no competitors.
func (f *Facts) HasCompeted(h *Hold, request int) bool {
	if h.IsClaim() && !f.ClaimOf(h).IsReusable {
		return false
	}
	hasAsked := f.Before(request).AnyIndex(func(i int) bool { return f.IsOn(i, h.Key) && f.leadsToAcquire(i, h) })
	return hasAsked || f.LastHoldOf(f.Events[request].Worker, h.Follows) != nil
}

// leadsToAcquire reports whether a request is like the acquire of a hold, or like the holder's last look before that.
func (f *Facts) leadsToAcquire(request int, h *Hold) bool {
	if claim := f.ClaimOf(h); claim.asks(&f.Events[request]) {
		return true
	}
	look := neighbor(f.Trace, h.Acquire, h.Key.Name, -1)
	isPrompt := look >= 0 && f.Events[h.Acquire].At-f.Events[look].End() <= trace.ReplyTime
	return f.SameShape(request, h.Acquire) || (isPrompt && f.SameShape(request, look))
}

// HoldAfterRead returns the hold that a worker acquires right after a request that has only read its lock, or nil. A
// query that locks the row of a claim is more than a look.
func (f *Facts) HoldAfterRead(request int) *Hold {
	e := &f.Events[request]
	if e.Write || e.Does(trace.Lock) {
		return nil
	}
	return f.FindHold(func(h *Hold) bool {
		claim := f.ClaimOf(h)
		readsLock := f.IsOn(request, h.Key) || claim.asks(e)
		return readsLock && f.PreviousRequest(h.Acquire) == e
	})
}

// isAttempt reports whether a refused request is one with which its worker asks for the lock of a hold, and not
// a later question about the lock's owner.
func (f *Facts) isAttempt(request int, h *Hold) bool {
	if f.SameShape(request, h.Acquire) {
		return true
	}
	isOnLock := func(i int) bool { return f.LockAt(i).Pattern == h.Key.Pattern }
	first := f.EventsOf(f.Events[request].Worker).UpTo(request).FindIndex(isOnLock)
	return first < 0 || f.SameShape(first, request)
}

// writesOnlyWhileHeld reports whether an event is a write of the thread that has a hold, and that thread never
// makes this write without the lock. Every write follows a key that is not released, so that proves nothing. A release
// that comes after the end of the lease counts too.
func (f *Facts) writesOnlyWhileHeld(h *Hold, event int) bool {
	write := &f.Events[event]
	if !write.Write || write.Thread != f.Events[h.Acquire].Thread || !f.WritesData(event) {
		return false
	}
	if isGivenUp := h.End >= 0 || f.intendedEnd(h) > h.To; !isGivenUp {
		return false
	}
	return !f.EventsOf(h.Worker).AnyIndex(func(i int) bool {
		if f.Events[i].Site != write.Site {
			return false
		}
		latest := f.LastHoldOf(h.Worker, func(own *Hold) bool { return own.Acquire <= i && own.SameLock(h) })
		return latest == nil || f.Events[i].At > f.intendedEnd(latest)
	})
}

// leadsToCheckedWork reports whether an event is work that the invariant reads, or asks for a lock for such work.
func (f *Facts) leadsToCheckedWork(event int) bool {
	action, h := f.ActionAt(event)
	if f.IsRefused(event) {
		h = f.FindHold(func(h *Hold) bool { return f.IsOn(event, h.Key) })
	}
	if action == Acquires || (action == NoAction && h != nil) {
		return h.Ending == Released && f.guardOf(h) == guardsChecked
	}
	return f.IsChecked(event) && f.IsWork(event)
}

// sitesAfter returns the sites of a worker's requests and lines after one of its events, until it next acquires
// or releases a key, each with its first event. Requests about the key itself are left out.
func (f *Facts) sitesAfter(event int, key trace.Key) map[trace.Hash]int {
	worker, end := f.Events[event].Worker, len(f.Events)
	for _, h := range f.Holds {
		switch {
		case h.Worker != worker || h.Key != key:
		case h.Acquire > event:
			end = min(end, h.Acquire)
		case h.Ending == Released && h.End > event:
			end = min(end, h.End)
		}
	}
	sites := map[trace.Hash]int{}
	for i := end - 1; i > event; i-- {
		e := &f.Events[i]
		if e.Worker != worker || e.Kind == trace.Note || f.IsOn(i, key) || e.Got(trace.NoScript) {
			continue
		}
		// Only the first worker has to send a script in full, after it has tried the digest.
		if e.Does(trace.Script) && f.PreviousRequest(i).Got(trace.NoScript) {
			e = f.PreviousRequest(i)
		}
		sites[e.Site] = i
	}
	return sites
}
