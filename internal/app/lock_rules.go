package app

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// lockRules judge the locks themselves, and so apply although the invariant holds.
var lockRules = []rule{
	evidence.neverExpires, evidence.waitsForever, evidence.deadlock,
	evidence.deletedInUse, evidence.foreignExtension, evidence.renewalAbandoned, evidence.overlapsUnreported,
}

// uncheckedRules apply in addition if there is no invariant, which could show that they do no harm.
var uncheckedRules = []rule{evidence.overlapsSuccessor, evidence.overwritten, evidence.commitAfterRelease, evidence.endsWithStatement}

func (v evidence) lockOf(h *hold) Lock { return v.profile.Locks[keyPattern(h.key)] }

// reliesOn reports whether a worker goes on as if it had a lease that it has lost: it tries to renew or release it.
func (v evidence) reliesOn(h *hold) bool {
	return v.isKnownLock(h) && v.lockOf(h).isLease() && v.alive(h) && v.isAcknowledged(h) && v.asksAfterLoss(v.Trace, h)
}

// isExcused reports whether the run has a fault under which no lock can tell its holders apart.
func (v evidence) isExcused() bool {
	return v.Plan.Fault == Failover || v.Plan.Earlier.Fault == ClockAhead || v.Unattributed
}

// deletedInUse applies if a worker that competes for a lock deletes it, although its holder is
// neither dead nor held up.
func (v evidence) deletedInUse() *cause {
	for _, h := range v.holds {
		if h.how != deleted && !v.isReleasedLate(h) || v.isExcused() || v.lockOf(h).HandedOver || !v.reliesOn(h) {
			continue
		}
		deleter := v.Events[h.end].Worker
		competes := slices.ContainsFunc(v.Accesses, func(a Access) bool {
			return a.Event >= 0 && a.Event < h.end && a.Key == h.key && v.Events[a.Event].Worker == deleter && sameSite(v.Trace, a.Event, h.acquire)
		}) || h.how != deleted
		takesOver := slices.ContainsFunc(v.holds, func(o *hold) bool { return o.sameLock(h) && o.worker == deleter && o.acquire > h.end })
		if competes && !v.isFlag(h) && v.lockOf(h).Exclusive && (!takesOver || v.delayOf(h.worker, 0, h.to) == 0) {
			return v.deletion(h)
		}
	}
	return nil
}

// isFlag reports whether a key was removed by a worker that had another lock meanwhile, as happens
// to a flag such as "dirty".
func (v evidence) isFlag(h *hold) bool {
	return slices.ContainsFunc(v.holds, func(o *hold) bool {
		return o.worker == v.Events[h.end].Worker && keyPattern(o.key) != keyPattern(h.key) && o.acquire < h.end && o.to > h.from && o.end != h.end
	})
}

// isReleasedLate reports whether a lock without a TTL is deleted by the worker from which it was taken over.
func (v evidence) isReleasedLate(h *hold) bool {
	return h.how == takenOver && strings.HasPrefix(v.Events[h.end].Text, "DEL ") && v.delayOf(h.worker, 0, h.to) == 0 &&
		slices.ContainsFunc(v.holds, func(o *hold) bool {
			return o.sameLock(h) && o.how == takenOver && o.worker == v.Events[h.end].Worker && o.to <= h.from && v.next(o) > h.to && v.wasPaused(o)
		})
}

// foreignExtension applies if a worker prolongs a lock that has another worker's token.
func (v evidence) foreignExtension() *cause {
	for _, h := range v.holds {
		for _, i := range h.extendedBy {
			e, previous := &v.Events[i], point{evidence: v, event: i}.previous()
			repairs := previous != nil && strings.Contains(previous.Text, "TTL ") // it has seen the key without one
			matters := v.Exits[h.worker-1].At > e.At || v.Broken != "" && v.blocks(h)
			if lock := v.lockOf(h); matters && v.isKnownLock(h) && !v.isExcused() && !repairs && lock.isLease() && !lock.Shared && !lock.HandedOver {
				return &cause{"foreign-extension", i, fmt.Sprintf("w%d extended %s while w%d held it.", e.Worker, v.shown(h.key), h.worker)}
			}
		}
	}
	return nil
}

// needsLock reports whether an event is work that is otherwise done only under a lock.
func (v evidence) needsLock(event int) bool {
	e := &v.Events[event]
	return (e.Write || e.Kind == Output) && v.requests[event] == "" && v.profile.Guarded[e.site()] && !v.profile.Unguarded[e.site()]
}

// renewalAbandoned applies if a holder makes no further attempt to renew after one lost request or
// SIGTERM, and goes on working when its lease has ended. Fencing is a way to allow that.
func (v evidence) renewalAbandoned() *cause {
	if v.profile.Fenced && v.Broken == "" {
		return nil
	}
	if f := v.Plan.Fault; v.Struck < 0 || v.Plan.hasTwoFaults() || f != LoseRequest && f != LoseReply && f != Terminate {
		return nil
	}
	for _, h := range v.holds {
		if h.how != expired || len(h.leases) == 0 || h.worker != v.Plan.Worker || h.acquire > v.Struck || !v.lockOf(h).Renewed || !v.isAcknowledged(h) {
			continue
		}
		work := v.afterLoss(v.Trace, h, func(i int) bool { return v.needsLock(i) && len(v.heldAt(v.Trace, i)) == 0 })
		if work < 0 {
			continue
		}
		since := max(v.Events[v.Struck].At+briefPause, h.leases[len(h.leases)-1].from)
		retries := slices.ContainsFunc(v.Events[v.Struck:], func(e Event) bool {
			return e.Worker == h.worker && e.At > since && e.At < v.Events[work].At && e.Request > 0 && strings.Contains(e.Text, h.key)
		})
		if !retries {
			return &cause{"renewal-stops", work, v.leaseEnd(h) + ", while it was still working. Without the fault it is renewed."}
		}
	}
	return nil
}

// overlapsSuccessor applies if, without a fault, a worker writes after its lease has passed to another.
func (v evidence) overlapsSuccessor() *cause {
	if v.Plan.Fault != NoFault {
		return nil
	}
	for _, h := range v.holds {
		if c := v.leaseEnding(h); c != nil && v.reliesOn(h) && v.isWork(v.Trace, c.culprit) {
			return c
		}
	}
	return nil
}

// overwritten applies if a worker replaces the token in a lock whose lease has not ended.
func (v evidence) overwritten() *cause {
	for _, h := range v.holds {
		if h.how != takenOver || !v.isKnownLock(h) || v.isExcused() || v.lockOf(h).Shared || !v.lockOf(h).isLease() || !v.alive(h) || v.isFlag(h) {
			continue
		}
		matters := v.Broken != "" || v.afterLoss(v.Trace, h, func(i int) bool { return v.isWork(v.Trace, i) && v.profile.Guarded[v.Events[i].site()] }) >= 0
		if matters && (v.wasTakenEarly(h) || v.Plan.Fault == NoFault && h.to-h.from < briefPause) {
			return &cause{"race", h.end, fmt.Sprintf("w%d took %s from w%d, which had acquired it %s before.", v.Events[h.end].Worker, v.shown(h.key), h.worker, seconds(max(h.to-h.from, time.Millisecond)))}
		}
	}
	for _, i := range v.refused { // with equal values, the key shows no new holder
		e, h := &v.Events[i], v.holdThroughout(i, v.Events[i].At)
		if h != nil && v.isKnownLock(h) && e.Reply == "OK" && strings.HasPrefix(e.Text, "SET") && e.Text == v.Events[h.acquire].Text && v.lockOf(h).Released && v.Plan.Fault == NoFault {
			return &cause{"race", i, fmt.Sprintf("w%d set %s while w%d held it.", e.Worker, v.shown(h.key), h.worker)}
		}
	}
	return nil
}

// commitAfterRelease is the case of writeAfterRelease that is wrong whatever the data means.
func (v evidence) commitAfterRelease() *cause {
	if c := v.writeAfterRelease(); c != nil && v.Events[c.culprit].Commits {
		return c
	}
	return nil
}
