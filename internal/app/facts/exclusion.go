package facts

import "github.com/holdfast-io/holdfast/internal/app/trace"

// Caches, counters and status keys are also set with NX, and any worker may delete them. So a key is known
// to be a lock only if a script releases it, or if it keeps a worker from doing something.

// IsKnownLock reports whether a hold's key may be judged as a lock: the user has declared it, its
// use has proven it, or the broken invariant shows that something is wrong.
func (f *Facts) IsKnownLock(h *Hold) bool {
	return f.IsBroken() || len(f.Profile.Declared) > 0 || f.LockOf(h).Proven
}

func (f *Facts) isReleasedByScript(h *Hold) bool {
	return h.Ending == Released && h.Token != "" && h.End >= 0 && f.Events[h.End].Does(trace.Script)
}

// keepsOut reports whether a hold excludes a rival: the rival finds the key taken, and then skips an
// operation that the holder performs. The operations cannot be compared if the holder has none, or if the
// rival is another thread of the holder. It is then enough that the rival tried to acquire the key with a
// different token.
func (f *Facts) keepsOut(h *Hold) bool {
	if h.Ending == TakenOver || f.fillsCache(h) { // a cache hit also saves some work
		return false
	}
	work := f.sitesAfter(h.Acquire, h.Key)
	compared := map[int]bool{}
	for _, i := range f.Refused {
		rival := &f.Events[i]
		isDuringHold := f.LockAt(i) == h.Key && i >= h.Acquire && rival.At <= h.To
		if !isDuringHold || compared[rival.Worker] {
			continue
		}
		if len(work) == 0 || rival.Worker == h.Worker {
			if rival.Write && f.SameShape(i, h.Acquire) && rival.Content != f.Events[h.Acquire].Content {
				return true
			}
			continue
		}
		compared[rival.Worker] = true
		rivalWork := f.sitesAfter(i, h.Key)
		for site := range work {
			if !rivalWork[site] {
				return true
			}
		}
	}
	return false
}

// sitesAfter returns the sites of a worker's requests and lines after one of its events, until it
// next acquires or releases a key. Requests about the key itself are left out.
func (f *Facts) sitesAfter(event int, key trace.Key) map[trace.Hash]bool {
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
	sites := map[trace.Hash]bool{}
	for i := event + 1; i < end; i++ {
		if e := &f.Events[i]; e.Worker == worker && e.Kind != trace.Note && f.LockAt(i) != key {
			sites[e.Site] = true
		}
	}
	return sites
}

// Contention reports whether any lock was taken, and whether one was wanted while it was held.
func (f *Facts) Contention() (taken, contended bool) {
	redis := f.InRedis()
	if len(redis.Holds) == 0 && len(f.HoldsIn(LeaseRow)) > 0 { // a lease row is only detected if contended
		return true, true
	}
	taken = len(redis.Holds) > 0
	contended = len(redis.Refused) > 0 || redis.AnyHold(redis.isHandedOutByQueue)
	for i := range f.Events {
		if e := &f.Events[i]; e.Does(trace.Lock) {
			taken = true
			contended = contended || f.Blocked || isDenied(e)
		}
	}
	return taken, contended
}

// isHandedOutByQueue reports whether another worker ran a script in vain during a hold, and got the lock
// from the same script after the hold expired. This is how contention looks in a job queue, which turns a
// worker away without touching the job's lock.
func (f *Facts) isHandedOutByQueue(h *Hold) bool {
	if h.Ending != Expired {
		return false
	}
	next := f.Successor(h)
	if next == nil {
		return false
	}
	for i := h.Acquire + 1; i < next.Acquire && f.Events[i].At < h.To; i++ {
		e := &f.Events[i]
		if e.Worker == next.Worker && e.Does(trace.Script) && !f.TouchesLock(i) && f.SameShape(i, next.Acquire) {
			return true
		}
	}
	return false
}
