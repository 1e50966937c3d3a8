package facts

import (
	"slices"
	"sort"

	"github.com/holdfast-io/holdfast/core/history"
)

// This file reads the changes of keys in etcd and of rows in PostgreSQL. They show less than a trace of commands, so
// they only correct the guaranteed leases and add lapses. The checks that compare commands stay out.

// Claim is the one key or row that an acquire has written, for as long as no other client has changed it.
type Claim struct {
	Key string
	// Interval is from the acquire's first write to the end, which is [Never] if the history has none.
	Interval
	// EndIndex is the event that ended it, or -1, and End is that event's change.
	EndIndex int
	End      string
	// Writes has the events at which its client wrote it.
	Writes []int
	// HasSession is true if the key is attached to a lease, so that the lease is alive while the key exists. A row
	// outlives its lease, whose end only the lock can read.
	HasSession bool
	// Behind is set if the claim was over before the acquire returned, and another holder had been ahead of it all
	// the time. It is that holder.
	Behind *Acquisition
}

// entryLog indexes the entry events of a history.
type entryLog struct {
	events []history.Event
	// byKey has all changes of a key. byClient has the puts of a client, and under "" those of unknown clients.
	byKey, byClient map[string][]int
}

// readEntries returns nil if the history has no entries that can be relied on.
func readEntries(h *history.History) *entryLog {
	l := &entryLog{events: h.Events, byKey: map[string][]int{}, byClient: map[string][]int{}}
	for i := range h.Events {
		e := h.Events[i].Entry
		if e == nil {
			continue
		}
		if e.Change == history.EntryUnknown {
			return nil
		}
		l.byKey[e.Key] = append(l.byKey[e.Key], i)
		if e.Change == history.EntryPut {
			l.byClient[e.Client] = append(l.byClient[e.Client], i)
		}
	}
	if len(l.byKey) == 0 {
		return nil
	}
	return l
}

// puts returns a client's puts between two events.
func (l *entryLog) puts(client string, from, to int) []int {
	all := l.byClient[client]
	return all[sort.SearchInts(all, from):sort.SearchInts(all, to)]
}

// claimFrom returns the claim that begins with a put. The client's next acquire, at the event limit, writes its own.
func (l *entryLog) claimFrom(put, limit int) *Claim {
	first := l.events[put].Entry
	c := &Claim{Key: first.Key, Interval: Interval{From: l.events[put].T, To: Never}, EndIndex: -1, HasSession: true}
	changes := l.byKey[c.Key]
	for _, i := range changes[sort.SearchInts(changes, put):] {
		e := l.events[i].Entry
		isOwnPut := e.Change == history.EntryPut && e.Client == first.Client
		if !isOwnPut || i > limit {
			c.To, c.EndIndex, c.End = l.events[i].T, i, e.Change
			break
		}
		c.Writes, c.HasSession = append(c.Writes, i), c.HasSession && e.Session != ""
	}
	return c
}

// findClaims sets the claim of each hold that certainly has one. The threads of a client share its connections.
func (f *Facts) findClaims() {
	l := readEntries(f.History)
	if l == nil {
		return
	}
	for _, all := range f.byClient {
		if slices.ContainsFunc(all, func(a *Acquisition) bool { return a.Thread > 0 }) {
			continue
		}
		next := map[string]int{} // the next acquire of each lock
		for _, a := range slices.Backward(all) {
			limit, hasNext := next[a.Lock]
			if !hasNext {
				limit = len(l.events)
			}
			if a.Held() {
				a.Claim = f.claimOf(l, a, limit)
			}
			next[a.Lock] = a.InvokeIndex
		}
	}
	for _, a := range f.Holds() {
		if c := a.Claim; c != nil && c.To < a.Done && !l.hasOtherKey(a) {
			c.Behind = f.holderAhead(a)
		}
	}
}

// claimOf returns nil unless the last attempt of an acquire has written exactly one key.
// Of two, either may be the lock.
func (f *Facts) claimOf(l *entryLog, a *Acquisition, limit int) *Claim {
	if len(l.puts("", a.InvokeIndex, a.DoneIndex)) > 0 {
		return nil
	}
	var open []*Claim
	for _, put := range l.puts(a.Client, a.InvokeIndex, a.DoneIndex) {
		key := l.events[put].Entry.Key
		open = slices.DeleteFunc(open, func(c *Claim) bool { return c.EndIndex >= 0 && c.EndIndex < put })
		if f.IsOf(key, a.Lock) && !slices.ContainsFunc(open, func(c *Claim) bool { return c.Key == key }) {
			open = append(open, l.claimFrom(put, limit))
		}
	}
	if len(open) != 1 {
		return nil
	}
	return open[0]
}

// hasOtherKey reports whether a key of the client has outlasted the claim of an acquire, and so may have got the lock.
func (l *entryLog) hasOtherKey(a *Acquisition) bool {
	return slices.ContainsFunc(l.puts(a.Client, 0, a.DoneIndex), func(put int) bool {
		return l.claimFrom(put, len(l.events)).To > a.Claim.To
	})
}

// holderAhead returns a holder whose key was older than an acquire's, and who had the lock when the acquire's key
// ended. However slow its answer was, there was no moment at which that acquire can have been granted:
//
//	0    c1's key is created, and c1 is granted the lock
//	1    c2's key is created, and c2 waits
//	13   c2's session expires
//	35   c1 releases, and c2 is told that it holds the lock
func (f *Facts) holderAhead(a *Acquisition) *Acquisition {
	if f.Permits() > 0 {
		return nil
	}
	ended := a.Claim.To
	for _, b := range f.Acquisitions {
		c := b.Claim
		if c == nil || !c.HasSession || b.Lock != a.Lock || f.Together(a, b) {
			continue
		}
		wasAhead := c.From < a.Claim.From && c.To > ended
		if wasAhead && b.Done <= ended && ended < b.BeliefEnd {
			return b
		}
	}
	return nil
}

// followClaims corrects the guaranteed leases by the claims, and adds the lapses that these show.
func (f *Facts) followClaims() {
	for _, a := range f.Acquisitions {
		c := a.Claim
		if c == nil {
			continue
		}
		isDeleted := c.End == history.EntryDeleted && a.DoneIndex < c.EndIndex && c.EndIndex < f.WatchEnd(a)
		if isDeleted {
			lapse := Lapse{Interval: Interval{From: c.To, To: Never}, Index: c.EndIndex, Cause: LapseDeleted}
			if lapse.By = f.History.Events[c.EndIndex].Entry.Client; lapse.By == "" {
				lapse.By = "a client"
			}
			a.Lapses = []Lapse{lapse}
		}
		if c.HasSession {
			f.followSession(a)
		}
	}
}

// followSession guarantees a lease for as long as its session is alive, which its renewals would show on Redis. A
// session that ends early shortens the guarantee only if a fault can have kept the client from renewing it.
func (f *Facts) followSession(a *Acquisition) {
	c, ttl := a.Claim, int64(f.History.Header.TTL)
	hindersRenewal := func(x *Fault) bool { return !x.OnClock() && f.Concerns(x, a.Client) }
	switch alive := min(c.To, a.BeliefEnd); {
	case alive > a.LeaseEnd:
		a.LeaseEnd = alive
	case c.End == history.EntryExpired && c.To < a.LeaseEnd && f.StillImpaired(c.To-ttl, c.To, hindersRenewal):
		a.LeaseEnd = c.To
	default:
		return
	}
	a.GuaranteedEnd, a.Guaranteed = a.LeaseEnd, nil
	if a.ReleaseIndex >= 0 {
		a.GuaranteedEnd = min(a.LeaseEnd, a.ReleaseInvoked)
	}
	if a.GuaranteedEnd > a.Done {
		a.Guaranteed = []Interval{{From: a.Done, To: a.GuaranteedEnd}}
	}
}

// HasClaims reports whether the history shows the key or the row of any hold.
func (f *Facts) HasClaims() bool {
	return slices.ContainsFunc(f.Acquisitions, func(a *Acquisition) bool { return a.Claim != nil })
}
