package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A queue may keep its leases in any form, or only in the memory of a reclaimer. So the time until a rival gets the
// work of a failed worker is measured: the worker is taken away after it has claimed a job.

// claim is a request at which a worker may own a job, with the work of that job.
type claim struct {
	point
	work *trace.Event
}

func (job) claims([]point) []claim { return nil }

// claims leaves out the work under a known lease, which [takeoverRuns] outlasts.
func (w endless) claims([]point) (claims []claim) {
	for _, work := range w.allFirstWorks() {
		if p, ok := work.untimedClaim(); ok && !work.Unchecked && w.workers > 1 {
			claims = append(claims, p)
		}
	}
	return claims
}

// claims returns, for each queue from which a program takes its work, the point at which it begins that work.
func (w pipeline) claims(points []point) (claims []claim) {
	for _, work := range w.allFirstWorks() {
		isCall := func(e *trace.Event) bool { return e.Worker == work.request().Worker && e.Kind == trace.Received }
		if p, ok := work.claimAmong(points); ok && work.role() != trace.Job && !work.Any(isCall) {
			claims = append(claims, claim{p, work.request()})
		}
	}
	return claims
}

// claimAmong returns the request with which the worker has most likely claimed the work at this point. It looks at the
// requests since the worker's previous work, and prefers:
//
//   - the last one that is among the given points and acquires a lock;
//   - the last one that is among the given points;
//   - the last one of all, which comes from the queue's library.
func (p point) claimAmong(points []point) (_ point, ok bool) {
	previous := p.PreviousWork(p.event)
	earlier := slices.DeleteFunc(slices.Collect(p.earlierRequests), func(q point) bool { return q.event < previous })
	if len(earlier) == 0 {
		return point{}, false
	}
	isPoint := func(q point) bool { return slices.ContainsFunc(points, q.equal) }
	isAcquire := func(q point) bool { return q.acquires() && isPoint(q) }
	i := slices.IndexFunc(earlier, isAcquire)
	if i < 0 {
		i = max(slices.IndexFunc(earlier, isPoint), 0)
	}
	return earlier[i], true
}

// untimedClaim returns the last request before the point's work at which its worker may own a job for an unknown
// time. It returns false if there is none, or if the work is done under a claim whose lease is known.
func (p point) untimedClaim() (_ claim, ok bool) {
	isTimedClaim := func(h *facts.Hold) bool { return h.IsClaim() && h.TTL > 0 }
	isLock := func(h *facts.Hold) bool { return !h.IsClaim() }
	if slices.ContainsFunc(p.HeldAt(p.event), isTimedClaim) {
		return claim{}, false
	}
	for q := range p.earlierRequests {
		holds := q.HeldAt(q.event)
		concernsLock := slices.ContainsFunc(holds, isLock) || (len(holds) == 0 && q.TouchesLock(q.event))
		if !concernsLock {
			return claim{q, p.request()}, true
		}
	}
	return claim{}, false
}

// measureRedelivery takes a worker away at a claim, for longer and longer waits, as far as a run has room.
// It returns how long it takes until others have taken up the work. If some is still undone, it adds an omission to r.
// A pause is the slower case, because no restart helps. Without a rival, only the restart after a crash can take the
// work up.
func (c *calibration) measureRedelivery(p claim, r *result) (delay time.Duration, _ error) {
	at, fault := p.request().At, p.fault(plan.Crash)
	isOnlyReplica := slices.Contains(c.Scales(), plan.Scale{Program: p.program(), Replicas: 1})
	var waited time.Duration
	for _, wait := range []time.Duration{c.planner.takeoverTime(), 4 * time.Minute, longestStop} {
		if wait = min(wait, longestRun(p.Trace, p.Workers)-at).Round(time.Second); wait <= waited {
			continue
		}
		if !isOnlyReplica {
			fault.Kind, fault.For = plan.PauseAfter, wait
		}
		without := p.plan.WithFaults(fault)
		without.Stop = (at + wait).Round(time.Second)
		o, err := c.experiment(Job{Plan: without, Exact: true})
		if err != nil {
			return 0, err
		}
		if o.facts.Stored().LeftBehind() != nil { // other runs report that
			break
		}
		if o.provesNothing() || o.Missed {
			r.omit(RedeliveryUnjudged, cmp.Or(p.program(), "a worker"))
			break
		}
		var isComplete bool
		if delay, isComplete = o.facts.Stored().Redelivery(p.Facts, p.event, p.work.Site); isComplete {
			return delay, nil
		}
		waited = wait
	}
	if waited > 0 {
		r.omit(NoRedelivery, cmp.Or(p.program(), "a worker"), format.Seconds(waited))
	}
	return delay, nil
}
