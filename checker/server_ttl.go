package checker

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// Kinds of a TTL violation.
const (
	NoTTL    = "no-ttl"
	TooLong  = "too-long"
	TooShort = "too-short"
	Shrinks  = "shrinks"
	Gone     = "gone"
)

var ttlGravity = []string{NoTTL, Gone, TooLong, TooShort, Shrinks}

// timeToLive checks the PTTL that a client's command leaves on a lock's key. It must be close to
// the requested TTL, after the grant and after every renewal, and the key must exist after a
// successful acquire.
//
// A key without a TTL is a violation even if the next command sets one: a client that dies in
// between blocks the lock forever. The commands of one transaction count as one.
//
//	0       SETNX, no TTL
//	0.001   c1 dies
//	        ... nobody is ever granted the lock again
//	never   PEXPIRE
//
// A short TTL is excused if a fault delayed the command; see [facts.Facts.Waited].
func timeToLive(f evidence) Result {
	t := &ttlChecker{facts: f, first: map[string]int64{}, isBare: map[string]bool{}}
	granted := map[string]*facts.Acquisition{}
	for _, a := range f.Holds() {
		if a.Alias != "" && granted[a.Alias] == nil {
			granted[a.Alias] = a
		}
	}
	for i := range f.Keys.Touches {
		s := &f.Keys.Touches[i]
		if s.Wrote() && f.Keys.Judged(s.Place) && s.Writes() {
			t.judged++
			t.judge(s, granted[s.Owner])
		}
	}
	for _, a := range f.Holds() {
		if a.Alias == "" {
			t.absent(a)
		}
	}
	r := f.judged(t.judged, "no command set a TTL on a lock's key", map[string]float64{"judged": float64(t.judged), "violations": float64(len(t.found))})
	return r.withViolations(t.found, ttlGravity)
}

type ttlChecker struct {
	facts  evidence
	judged int
	// first maps a token to the PTTL with which its key was created, or to the first one after it was bare.
	first map[string]int64
	// isBare has the tokens whose key was found without a TTL, and has not got one since.
	isBare map[string]bool
	found  []Found
}

func (t *ttlChecker) judge(s *facts.Touch, granted *facts.Acquisition) {
	f := t.facts
	asked := f.History.Header.TTL.Milliseconds()
	off := max(asked/facts.TTLTolerance, f.Keys.Noise)
	isFirst := s.Made() || t.isBare[s.Owner]
	if isFirst {
		t.first[s.Owner], t.isBare[s.Owner] = s.PTTL, false
	}
	first, known := t.first[s.Owner]
	switch {
	case s.PTTL == -1:
		if bare := t.timeWithoutTTL(s); bare >= instant { // a node may stall inside a transaction
			t.isBare[s.Owner] = true
			t.add(NoTTL, s, "no TTL: if it dies now, nobody can take the lock again", overdue{Interval: facts.Interval{From: s.T, To: facts.After(s.T, time.Duration(bare))}, by: bare - instant, clock: true})
		}
	case s.PTTL > longest(asked, first)+f.Keys.Noise:
		t.add(TooLong, s, fmt.Sprintf("a TTL of %v, although %v was asked for", facts.Millis(s.PTTL), facts.Millis(asked)))
	case granted == nil || s.PTTL >= asked-off:
	case f.Waited(s, granted), t.lengthenedBeforeGrant(s, granted):
	case isFirst && s.PTTL < asked-off:
		t.add(TooShort, s, fmt.Sprintf("a TTL of %v, although %v was asked for: the lease ends before its time", facts.Millis(s.PTTL), facts.Millis(asked)), f.sentLate(s))
	case !isFirst && known && first > 0 && s.PTTL < min(first, asked)-off && !t.expiresOnRelease(s, granted):
		t.add(Shrinks, s, fmt.Sprintf("a TTL of %v, although it was granted with %v: a renewal made the lease shorter", facts.Millis(s.PTTL), facts.Millis(first)), f.sentLate(s))
	}
}

// lengthenedBeforeGrant reports whether a later command of the same acquire set a longer expiry.
func (t *ttlChecker) lengthenedBeforeGrant(s *facts.Touch, granted *facts.Acquisition) bool {
	return slices.ContainsFunc(t.facts.Keys.Of(s.Client, s.Index+1, granted.DoneIndex), func(later *facts.Touch) bool {
		return later.Place == s.Place && later.Owner == s.Owner && later.Moved > 0
	})
}

// longest returns the greatest TTL in milliseconds that errs only on the safe side. A lock may round
// up to whole seconds, or add up to a second of grace to every lease, which the first one shows.
func longest(asked, first int64) int64 {
	const second = 1000
	return max((asked+second-1)/second*second, min(first, asked+second))
}

// expiresOnRelease reports whether a client shortened its own key's TTL in order to release it:
//
//	0    c1 is granted the lock, TTL 10
//	3    c1 invokes its release
//	3.1  its script finds c1's token: PEXPIRE key 1
//
// If all holders write the same token, the trace names only the first. So no acquisition with this
// token, or with an unknown one, may still believe.
func (t *ttlChecker) expiresOnRelease(s *facts.Touch, granted *facts.Acquisition) bool {
	gave := false
	for _, a := range t.facts.Acquisitions {
		switch {
		case !a.Held() || a.Lock != granted.Lock || a.Alias != s.Owner && a.Alias != "" || a.InvokeIndex > s.Index:
		case a.ReleaseIndex >= 0 && a.ReleaseIndex < s.Index:
			gave = gave || a.Client == s.Client && a.Alias == s.Owner
		case a.BeliefEnd >= s.T:
			return false
		}
	}
	return gave
}

// instant is too short for a round trip: two commands that follow each other so
// closely are one transaction.
const instant = int64(50 * time.Microsecond)

// timeWithoutTTL returns how long a command left a key without a TTL, or Never unless its client set
// one with the next command on that key.
func (t *ttlChecker) timeWithoutTTL(s *facts.Touch) int64 {
	if _, later := facts.Split(t.facts.Keys.ByPlace[s.Place], s.Index+1); len(later) > 0 && later[0].Client == s.Client && later[0].PTTL != -1 {
		return later[0].T - s.T
	}
	return facts.Never
}

func (t *ttlChecker) add(kind string, s *facts.Touch, what string, late ...overdue) {
	f := t.facts
	t.found = append(t.found, Found{Kind: kind, Ops: []int{s.Index}, suspects: f.Active(s.T, s.T), late: late,
		Summary: fmt.Sprintf("the %s of %s at %s left its key on %s with %s.", s.Cmd, s.Client, f.At(s.T), s.Node, what)})
}

// absent checks a grant whose writes left the lock's key absent on every node: a TTL of 0 deletes.
func (t *ttlChecker) absent(a *facts.Acquisition) {
	f := t.facts
	var last *facts.Touch
	if f.Keys.Cryptic(a) || len(f.History.Header.Untraced) > 0 {
		return
	}
	for _, s := range f.Keys.During(a) {
		if !s.Writes() {
			continue
		}
		if s.PTTL != -2 { // The grant may rest on this key, such as a hold count.
			return
		}
		if !f.Releasing(a.Client, s.Index) { // otherwise another thread may have sent it
			last = s
		}
	}
	if last == nil {
		return
	}
	t.found = append(t.found, Found{Kind: Gone, Ops: []int{last.Index, a.DoneIndex}, Roles: Roles{RoleHolder: a.DoneIndex, RoleAnswer: a.DoneIndex},
		suspects: f.Active(a.Invoked, a.Done), late: []overdue{f.sentLate(last)},
		Summary: fmt.Sprintf("%s was told at %s that it holds %s, but right after its %s at %s the key was absent from %s: a TTL of nothing deletes.",
			a.Client, f.At(a.Done), f.TheLock(a.Lock), last.Cmd, f.At(last.T), last.Node)})
}
