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

// A queue may keep its leases in any form, or only in the memory of a sweeper. So the time until a rival gets the
// work of a failed worker is measured: the worker is taken away after it has claimed a job.

// claim is a request at which a worker may own a job, with the work of that job.
type claim struct {
	point
	work *trace.Event
}

// claims returns, for each queue from which a program takes its work, the point at which it begins that work.
func (c *calibration) claims() (claims []claim) {
	e := c.planner.programSet
	for _, scale := range e.programs {
		if slices.Contains(c.profile.Jobs, scale.Program) {
			continue
		}
		for _, work := range e.firstWorks(scale.Program) {
			isCall := func(e *trace.Event) bool { return e.Worker == work.request().Worker && e.Kind == trace.Received }
			if p, ok := work.claimAmong(c.points); ok && !work.Any(isCall) {
				claims = append(claims, claim{p, work.request()})
			}
		}
	}
	return claims
}

// claimAmong returns the request between the previous work and the point's work that is likeliest to claim it: the last
// acquire among some points, or else the last of them, or else the last request of the queue's library.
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

// outlastRedelivery lengthens the runs with faults of one program that never ends, so that they outlast the slowest
// redelivery.
func (c *calibration) outlastRedelivery() (r result, _ error) {
	if c.unchecked || c.Workers == 1 {
		return r, nil
	}
	run := c.planner.firstPoint(c.together[0])
	for _, work := range run.FirstWorkPerQueue(run.ProgramOf(1), 0) {
		if err := c.outlastRedeliveryOf(run.at(work.Event), &r); err != nil {
			return r, err
		}
	}
	return r, nil
}

// outlastRedeliveryOf does so for the queue of some work, and adds to r what it leaves untested.
func (c *calibration) outlastRedeliveryOf(work point, r *result) error {
	n := c.planner
	p, hasClaim := work.untimedClaim()
	if !hasClaim {
		return nil
	}
	longest := longestRun(p.Trace, c.Workers)
	delay, err := c.measureRedelivery(p, r, longest, n.stop-p.request().At, afterLease(slowestRhythm))
	usual := work.request().At - p.request().At
	if err != nil || delay <= usual+trace.NoticeableDelay { // the work has not waited for the paused worker
		return err
	}
	workEnd, _ := p.EndOfWork()
	wait := (afterLease(delay) + finishTime).Round(time.Second)
	longer := plan.Plan{Starts: p.plan.Starts, Stop: (workEnd + wait + finishTime).Round(time.Second)}
	hasRoom := longer.Stop <= max(n.stop, n.redeliveryStop)
	if !hasRoom {
		hasRoom, err = allows(c, longer, p.Trace)
	}
	if hasRoom {
		n.redelivered = append(n.redelivered, redelivered{work, wait})
		n.redeliveryStop = max(n.redeliveryStop, longer.Stop)
	} else if p.request().At+delay > n.stop {
		r.doubt = because(NoRoomForTakeover, format.Seconds(wait), format.Seconds(n.stop))
	}
	return err
}

// redelivered is work whose queue redelivers it, with the length of a pause that outlasts the redelivery.
type redelivered struct {
	work  point
	pause time.Duration
}

// pausesAcrossRedelivery returns the pauses of one program between its claim and its work that outlast a redelivery.
func (g *program) pausesAcrossRedelivery() (r result, _ error) {
	for _, job := range g.planner.redelivered {
		for _, p := range job.work.lastUnlocked() {
			r.plans = append(r.plans, g.planner.pauseAt(p, job.pause))
		}
	}
	r.plans = g.shard(r.plans)
	return r, nil
}

// measureRedelivery takes a worker away at a claim, for longer and longer waits in runs of at most the length longest.
// It returns how long it takes until others have taken up the work. If some is still undone, it adds an omission to r.
// A pause is the slower case, because no restart helps. Without a rival, only the restart after a crash can take the
// work up.
func (c *calibration) measureRedelivery(
	p claim, r *result, longest time.Duration, waits ...time.Duration,
) (delay time.Duration, _ error) {
	at, fault := p.request().At, p.fault(plan.Crash)
	hasRival := len(c.Programs) == 0 || slices.Contains(p.Replicas, p.program()+".2")
	var waited time.Duration
	for _, wait := range waits {
		if wait = min(wait, longest-at).Round(time.Second); wait <= waited {
			continue
		}
		if hasRival {
			fault.Kind, fault.For = plan.PauseAfter, wait
		}
		without := p.plan.WithFaults(fault)
		without.Stop = (at + wait).Round(time.Second)
		o, err := c.experiment(Job{Plan: without, Exact: true})
		if err != nil {
			return 0, err
		}
		if o.provesNothing() || o.Missed || o.facts.Stored().LeftBehind() != nil { // other runs report that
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
