package app

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/history"
)

// ending is how a hold ended.
type ending int

const (
	stillHeld ending = iota
	released         // by its holder
	expired          // by the key's TTL
	takenOver        // by another worker, as locks do that keep their expiry in the value
	deleted          // by another worker, although the key had a TTL
	lost             // in a failover
)

// hold is one worker's possession of a lock, according to Redis.
type hold struct {
	key, token string
	worker     int
	// acquire and end are indices of events; end is -1 unless a request ended the hold.
	acquire, end int
	from, to     time.Duration
	how          ending
	// ttl is the first lease, or 0 without an expiry. leases has the end of each lease.
	ttl    time.Duration
	leases []lease
	// persists is true if the key had no TTL when it was last seen. extendedBy has the requests of
	// other workers that have prolonged it, and expires is when it then ends.
	persists   bool
	extendedBy []int
	expires    time.Duration
	// shared is true if the key had another holder at the same time.
	shared bool
	// server has granted it, with firstToken. The hold of a quorum lock has grants instead.
	server, firstToken string
	grants             []*hold
}

// lease is a grant or a renewal.
type lease struct{ from, to time.Duration }

const forever = time.Duration(1 << 62)

// locks is what the accesses of a run show about its locks.
type locks struct {
	holds []*hold
	// requests has the key of each request that touches a lock.
	requests map[int]string
	// refused are the requests that found a lock held by somebody else.
	refused []int
	// minority has the grants of quorum locks that were never part of a majority.
	minority []*hold
}

// findLocks returns who held which lock when.
func findLocks(t *Trace, p *Profile) *locks {
	keys := lockKeys(t, p)
	maps.DeleteFunc(keys, func(id keyID, _ bool) bool { return p.isOther(id.name) })
	l := findGrants(t, keys)
	l.joinQuorums(p.Locks)
	return l
}

// findOthers returns the holds of the keys that are only set like locks.
func findOthers(t *Trace, p *Profile) []*hold {
	keys := map[keyID]bool{}
	for _, a := range t.Accesses {
		if _, seen := keys[a.id()]; !seen {
			keys[a.id()] = p.isOther(a.Key)
		}
	}
	return findGrants(t, keys).holds
}

// findGrants follows the tokens in some keys, on each server alone.
func findGrants(t *Trace, keys map[keyID]bool) *locks {
	l, held := &locks{requests: map[int]string{}}, map[keyID][]*hold{}
	zero := map[keyID]bool{}        // the keys that count their holders, and have none
	unowned := map[keyID][]string{} // the tokens that the setup has left
	for _, a := range t.Accesses {
		if !keys[a.id()] {
			continue
		}
		worker, tokens := 0, a.Tokens
		if a.Event >= 0 {
			worker, l.requests[a.Event] = t.Events[a.Event].Worker, a.Key
		}
		if len(tokens) == 0 && a.PTTL != -2 { // a counter, a list or a set
			tokens = []string{""}
		}
		if !readOnly.MatchString(a.Cmd) {
			zero[a.id()] = a.Zero && (!a.Exclusive || len(held[a.id()]) == 0 && zero[a.id()])
		}
		if zero[a.id()] {
			tokens = nil
		}
		if worker == 0 && len(l.holds) == 0 {
			unowned[a.id()] = a.Tokens
		}
		if left := unowned[a.id()]; len(left) > 0 {
			unowned[a.id()] = slices.DeleteFunc(slices.Clone(left), func(token string) bool { return !slices.Contains(tokens, token) })
			tokens = slices.DeleteFunc(slices.Clone(tokens), func(token string) bool { return slices.Contains(left, token) })
		}
		held[a.id()] = l.apply(t, a, worker, held[a.id()], tokens)
	}
	return l
}

// apply returns the holds of a key after an access that left these tokens in it.
func (l *locks) apply(t *Trace, a Access, worker int, before []*hold, tokens []string) (after []*hold) {
	added := slices.DeleteFunc(slices.Clone(tokens), func(token string) bool {
		return slices.ContainsFunc(before, func(h *hold) bool { return h.token == token })
	})
	for _, h := range before {
		if !slices.Contains(tokens, h.token) && h.worker == worker && len(added) > 0 { // it renews by changing the value
			h.token, added = added[0], added[1:]
		}
		if slices.Contains(tokens, h.token) {
			after = append(after, h)
		} else {
			h.end, h.to, h.how = a.Event, a.At, h.endedBy(a, worker)
		}
	}
	if worker == 0 {
		return after
	}
	for _, token := range added {
		h := &hold{key: a.Key, server: a.Server, token: token, firstToken: token, worker: worker, acquire: a.Event, end: -1, from: a.At, to: forever}
		l.holds, after = append(l.holds, h), append(after, h)
	}
	for _, h := range after {
		h.shared = h.shared || len(after) > 1
		h.observe(a, worker)
	}
	own := slices.IndexFunc(after, func(h *hold) bool { return h.worker == worker })
	if own >= 0 {
		after[own].extend(a)
	}
	// Another thread of the holder is refused if it repeats the acquire, and gets another reply.
	if len(after) > 0 && len(added) == 0 && (own < 0 || repeatsInVain(t, a, after[own])) {
		l.refused = append(l.refused, a.Event)
	}
	return after
}

func repeatsInVain(t *Trace, a Access, h *hold) bool {
	this, first := &t.Events[a.Event], &t.Events[h.acquire]
	return a.Event != h.acquire && pattern(this.Text) == pattern(first.Text) && this.Reply != first.Reply
}

func (h *hold) endedBy(a Access, worker int) ending {
	switch {
	case a.Cmd == history.Expired:
		return expired
	case worker == 0:
		return lost
	case worker == h.worker:
		return released
	case a.PTTL == -2 && h.ttl > 0 && !strings.HasPrefix(a.Cmd, "Z"):
		return deleted
	}
	return takenOver
}

// extend records the lease that an access of the holder has left.
func (h *hold) extend(a Access) {
	ttl := time.Duration(a.PTTL) * time.Millisecond
	if n := len(h.leases); ttl <= 0 || n > 0 && !h.leases[n-1].isExtendedBy(a.At, ttl) {
		return
	}
	h.leases = append(h.leases, lease{a.At, a.At + ttl})
	if h.ttl == 0 {
		h.ttl = ttl
	}
}

// isExtendedBy reports whether a TTL that was seen at some instant ends after the lease. Redis rounds
// it to milliseconds, so a gain of a few counts only if the lease is as young as that.
func (l lease) isExtendedBy(at, ttl time.Duration) bool {
	tolerance := min(max((at-l.from)/2, 2*time.Millisecond), 10*time.Millisecond)
	return at+ttl >= l.to+tolerance
}

// observe records the expiry that an access of any worker has left. A script that prolongs a lock
// may be a waiter's way to queue up, so only a plain command counts.
func (h *hold) observe(a Access, worker int) {
	expires := a.At + time.Duration(a.PTTL)*time.Millisecond
	if worker != h.worker && h.ttl > 0 && !h.persists && h.token != "" && expires > h.expires+briefPause/2 && strings.Contains(a.Cmd, "EXPIRE") {
		h.extendedBy = append(h.extendedBy, a.Event)
	}
	h.persists, h.expires = a.PTTL == -1, expires
}

// isRenewed reports whether the holder has extended its lease, other than as a part of acquiring it.
func (h *hold) isRenewed() bool {
	return len(h.leases) > 1 && h.leases[len(h.leases)-1].from-h.from > h.ttl/10
}

// sameLock reports whether two holds are of one key on one server, or of one quorum lock.
func (h *hold) sameLock(o *hold) bool { return h.key == o.key && h.server == o.server }

// leaseEndAt returns the end of the last lease that was granted before an instant, or 0. The hold may be nil.
func (h *hold) leaseEndAt(at time.Duration) (end time.Duration) {
	for i := 0; h != nil && i < len(h.leases) && h.leases[i].from < at; i++ {
		end = h.leases[i].to
	}
	return end
}

// slack returns how long the holder could be suspended at an instant and keep its lease.
func (h *hold) slack(at time.Duration) time.Duration {
	slack := h.ttl
	for i, l := range h.leases {
		next := h.to
		if i+1 < len(h.leases) {
			next = h.leases[i+1].from
		}
		if next >= at && next != forever {
			slack = min(slack, l.to-next)
		}
	}
	return slack
}

// heldAt returns the holds of a worker at the time of one of its events, including one that
// this event begins or ends.
func (l *locks) heldAt(t *Trace, event int) (holds []*hold) {
	e := &t.Events[event]
	for _, h := range l.holds {
		if h.worker == e.Worker && h.acquire <= event && (e.At <= h.to || h.end == event) {
			holds = append(holds, h)
		}
	}
	return holds
}

// hasAcquired reports whether a worker has had any lock before an event.
func (l *locks) hasAcquired(worker, event int) bool {
	return slices.ContainsFunc(l.holds, func(h *hold) bool { return h.worker == worker && h.acquire < event })
}

// next returns when the holder next acquires a lock of the same kind, after this hold.
func (l *locks) next(h *hold) time.Duration {
	for _, o := range l.holds {
		if o.worker == h.worker && o.from >= h.to && keyPattern(o.key) == keyPattern(h.key) {
			return o.from
		}
	}
	return forever
}

// isWork reports whether an event prints a line, or is a request that works on anything but a lock.
func (l *locks) isWork(t *Trace, event int) bool {
	e := &t.Events[event]
	return e.Kind == Output || e.works() && l.requests[event] == ""
}

// afterLoss returns the first event that satisfies match, of those that a holder has between the
// end of its hold and its next one, or -1.
func (l *locks) afterLoss(t *Trace, h *hold, match func(event int) bool) int {
	until := l.next(h)
	for i := h.acquire + 1; i < len(t.Events) && t.Events[i].At < until; i++ {
		if e := &t.Events[i]; e.Worker == h.worker && e.Kind != Note && e.At > h.to && match(i) {
			return i
		}
	}
	return -1
}

// asksAfterLoss reports whether a worker tries to renew or release a hold that has ended. If
// another of its threads has the lock by then, only the token shows that.
func (l *locks) asksAfterLoss(t *Trace, h *hold) bool {
	acquire := strings.Replace(t.Events[h.acquire].Text, h.key, "", 1)
	token, until := token.FindString(acquire), l.next(h)
	for i := h.acquire + 1; i < len(t.Events) && (t.Events[i].At < until || token != ""); i++ {
		e := &t.Events[i]
		if e.Worker == h.worker && e.At > h.to && l.requests[i] == h.key && (e.At < until || strings.Contains(e.Text, token)) && !sameSite(t, i, h.acquire) {
			// Acquires with binary arguments do not look alike.
			return !slices.ContainsFunc(l.holds, func(o *hold) bool { return o.acquire == i && o.token != h.token })
		}
	}
	return false
}

// usage reports whether any lock was taken, and whether one was wanted while it was held.
func (l *locks) usage(t *Trace) (taken, contended bool) {
	taken, contended = len(l.holds) > 0, len(l.refused) > 0 || l.isHandedOutByQueue(t)
	if len(l.holds) == 0 && len(t.leaseRows()) > 0 {
		return true, true
	}
	for _, e := range t.Events {
		if e.Locks {
			taken, contended = true, contended || t.Blocked || e.Denied
		}
	}
	return taken, contended
}
