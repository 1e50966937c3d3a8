package app

import (
	"slices"
	"strings"
)

// Caches, counters and status keys are also set with NX, and deleted by whoever comes by. A key is
// known to be a lock only if a script releases it, or it keeps a worker from doing something.

func (h *hold) isReleasedByScript(t *Trace) bool {
	return h.how == released && h.token != "" && h.end >= 0 && strings.Contains(t.Events[h.end].Text, "EVAL")
}

// keepsOut reports whether a rival finds a hold's key taken, and then leaves out something that
// the holder does. Where their steps cannot be compared, because the holder's work is
// invisible or the rival is one of its threads, the rival must have brought a token of its own.
func (l *locks) keepsOut(t *Trace, h *hold) bool {
	if h.how == takenOver || (evidence{Trace: t, locks: l}).fillsCache(h) { // a hit also saves some work
		return false
	}
	work, seen := l.sitesAfter(t, h.acquire, h.key), map[int]bool{}
	for _, i := range l.refused {
		e := &t.Events[i]
		if l.requests[i] != h.key || i < h.acquire || e.At > h.to || seen[e.Worker] {
			continue
		}
		if len(work) == 0 || e.Worker == h.worker {
			if e.Write && sameSite(t, i, h.acquire) && e.textAsEval() != t.Events[h.acquire].textAsEval() {
				return true
			}
			continue
		}
		seen[e.Worker] = true
		rivals := l.sitesAfter(t, i, h.key)
		for site := range work {
			if !rivals[site] {
				return true
			}
		}
	}
	return false
}

// successor returns the index of the first hold of another worker after h, or -1.
func (l *locks) successor(h *hold) int {
	return slices.IndexFunc(l.holds, func(o *hold) bool { return o.sameLock(h) && o.worker != h.worker && o.from >= h.to })
}

// isHandedOutByQueue reports whether a worker's script gets no lock while another worker holds it,
// and gets it when that lease has ended. A job queue refuses without looking at the job's lock.
func (l *locks) isHandedOutByQueue(t *Trace) bool {
	for _, h := range l.holds {
		if h.how != expired {
			continue
		}
		next := l.successor(h)
		if next < 0 {
			continue
		}
		grant := l.holds[next].acquire
		for i := h.acquire + 1; i < grant && t.Events[i].At < h.to; i++ {
			e := &t.Events[i]
			if e.Worker == t.Events[grant].Worker && strings.HasPrefix(e.Text, "EVAL") && l.requests[i] == "" && sameSite(t, i, grant) {
				return true
			}
		}
	}
	return false
}

// sitesAfter returns the sites of a worker's requests and lines after one of its events, until it
// next acquires or releases a key. Requests about the key itself are left out.
func (l *locks) sitesAfter(t *Trace, event int, key string) map[string]bool {
	worker, end := t.Events[event].Worker, len(t.Events)
	for _, h := range l.holds {
		switch {
		case h.worker != worker || h.key != key:
		case h.acquire > event:
			end = min(end, h.acquire)
		case h.how == released && h.end > event:
			end = min(end, h.end)
		}
	}
	sites := map[string]bool{}
	for i := event + 1; i < end; i++ {
		if e := &t.Events[i]; e.Worker == worker && e.Kind != Note && l.requests[i] != key {
			sites[e.site()] = true
		}
	}
	return sites
}

// isKnownLock reports whether a hold's key may be judged as a lock: the user has said so, its
// use has proven it, or the broken invariant shows that something is wrong.
func (v evidence) isKnownLock(h *hold) bool {
	return v.Broken != "" || len(v.profile.Declared) > 0 || v.lockOf(h).Proven
}

// hasKnownLock reports whether a search without an invariant has a lock to judge.
func (s *search) hasKnownLock() bool {
	for _, lock := range s.profile.Locks {
		if lock.Proven {
			return true
		}
	}
	return len(s.LockKeys) > 0 || s.keys.inDatabase
}
