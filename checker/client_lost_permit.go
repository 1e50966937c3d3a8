package checker

import (
	"fmt"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/history"
)

// lostPermits finds a semaphore that operates with fewer permits than it should have. Nobody waits
// forever, so [lockDemand.starved] alone finds nothing:
//
//	2 permits, TTL 10, bound 20
//	0    c1 is granted one, and dies
//	10   its lease is over
//	30   c2, c3 and c4 have taken turns with the other one, and never held two
func (f evidence) lostPermits() []Found {
	bound := int64(f.History.Header.LivenessBound)
	if f.Permits() < 2 || bound <= 0 {
		return nil
	}
	var found []Found
	settled := f.faultsSettledAt()
	for _, lock := range f.Locks {
		w := f.demandFor(lock, settled)
		w.taken, w.asks = f.allTaken(lock), w.keptWaiting()
		for _, gap := range facts.Outside(w.taken, facts.Interval{From: settled, To: f.End}) {
			for _, v := range w.starved(gap, bound) {
				v.Summary = fmt.Sprintf("from %s to %s fewer than %d held a permit of %s, and others were kept waiting, although every fault and every old lease was over (bound %s): a permit is lost.",
					f.At(gap.From), f.At(gap.To), f.Permits(), f.TheLock(lock), f.At(bound))
				found = append(found, v)
			}
		}
	}
	return found
}

// faultsSettledAt returns the time from which no fault can account for a permit that nobody holds.
// After a clock fault there is no such time.
func (f evidence) faultsSettledAt() (at int64) {
	ttl := f.History.Header.TTL
	for _, x := range f.Faults {
		switch x.Fault {
		case "crash":
			at = max(at, facts.After(x.Start, ttl))
		case "clock", "client-clock":
			return facts.Never
		default:
			at = max(at, facts.After(x.Felt(ttl), ttl))
		}
	}
	return at
}

// allTaken returns the intervals in which all permits of a lock were, or may have been, held. A lock that
// is not a semaphore has one.
func (f evidence) allTaken(lock string) []facts.Interval {
	var had []facts.Interval
	for _, a := range f.Acquisitions {
		switch {
		case a.Lock != lock:
		case a.Held() && a.ReleaseOutcome == history.OK:
			had = append(had, facts.Interval{From: a.Done, To: max(a.ReleaseDone, f.keptUntil(a))})
		case a.Held():
			had = append(had, facts.Interval{From: a.Done, To: max(a.LeaseEnd, a.BeliefEnd)})
		case a.Outcome == history.Info:
			had = append(had, facts.Interval{From: a.Done, To: facts.After(a.Done, f.History.Header.TTL)})
		}
	}
	return facts.Deep(had, max(f.Permits(), 1))
}

// keptWaiting returns the attempts that took over a quarter of a TTL or were refused with no other
// attempt pending: two concurrent attempts may both lose.
func (w *lockDemand) keptWaiting() (kept []span) {
	before := int64(-1)
	for i, ask := range w.asks {
		alone := before < ask.From && (i+1 == len(w.asks) || ask.To < w.asks[i+1].From)
		before = max(before, ask.To)
		if ask.To-ask.From > int64(w.facts.History.Header.TTL)/4 || alone && ask.a.Outcome == history.Fail {
			kept = append(kept, ask)
		}
	}
	return kept
}
