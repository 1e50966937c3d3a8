package facts

import (
	"sort"
	"time"
)

// earliestGrant returns the earliest time at which an acquire can have been granted, for grants
// that the server trace does not show. That is not during another guaranteed lease, nor so
// shortly before one that the leases would overlap. Counting a waiter's lease from its invoke
// would misreport a broken lock as an overrun:
//
//	0    c1 is granted the lock, and extends its lease up to 15
//	2    c2 asks, and waits
//	13   c1 releases; c2 is granted the lock; TTL 10
//	14   c3 is granted it: c2's lease was good until 23, not until 12
//
// A paused client may have been granted the lock long before it learned of it, which is not
// the lock's fault:
//
//	0    c1 asks, and is paused
//	11   c2 is granted the lock
//	15   c1 goes on and reads "yes": from 0 to 10 the lock was free for it
func (g *gatherer) earliestGrant(a *Acquisition, length time.Duration) int64 {
	all, at := g.guaranteed[a.Lock], a.Invoked
	first := sort.Search(len(all), func(i int) bool { return all[i].To > at })
	for _, p := range all[first:] {
		if p.From >= min(After(at, length), a.Done) {
			break
		}
		at = p.To
	}
	if at > a.Done { // any grant time breaks a guarantee: assume only that it had a lease at Done
		return max(a.Invoked, a.Done-int64(length)+1)
	}
	return at
}

// recordGuarantee records the first guaranteed lease of an acquisition of a mutex, up to when its
// holder was notified of a loss. It must be called in grant order.
func (g *gatherer) recordGuarantee(a *Acquisition) {
	h := &g.facts.History.Header
	to := min(a.GuaranteedEnd, a.Gone)
	if h.Kind != "" || h.Reentrant || to <= a.Done {
		return
	}
	all := g.guaranteed[a.Lock]
	if n := len(all); n > 0 && a.Done <= all[n-1].To {
		all[n-1].To = max(all[n-1].To, to)
		return
	}
	g.guaranteed[a.Lock] = append(all, Interval{From: a.Done, To: to})
}
