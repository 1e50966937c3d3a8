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

func (c *calibration) experiment(j Job) (*outcome, error) {
	return withinBudget(c.executor.budget, c.executor.experiment, j)
}

// claims returns, for each program that takes its work from others, the point at which it begins that work.
func (c *calibration) claims() (claims []point) {
	for _, scale := range c.planner.programSet.programs {
		var best *point
		for _, p := range c.points {
			worker := p.request().Worker
			work := p.FirstWorkOf(scale.Program, c.planner.programSet.warmup())
			if work < 0 || worker != p.Events[work].Worker || p.event >= work || p.Facts != c.points[0].Facts {
				continue
			}
			isCalled := p.Any(func(e *trace.Event) bool { return e.Worker == worker && e.Kind == trace.Received })
			isBetter := best == nil || p.acquires() || (!best.acquires() && p.event > best.event)
			if isBetter && !isCalled && !slices.Contains(c.profile.Jobs, scale.Program) {
				best = &p
			}
		}
		if best != nil {
			claims = append(claims, *best)
		}
	}
	return claims
}

// lastClaim returns the last request before the first work of a run at which a worker may own a job for an unknown
// time. It returns false if there is none, or if the work is done under a claim whose lease is known.
func (p point) lastClaim() (point, bool) {
	isTimedClaim := func(h *facts.Hold) bool { return h.IsClaim() && h.TTL > 0 }
	isLock := func(h *facts.Hold) bool { return !h.IsClaim() }
	work := p.FirstWorkOf("", 0)
	if work < 0 || slices.ContainsFunc(p.HeldAt(work), isTimedClaim) {
		return p, false
	}
	for i := work - 1; i >= 0; i-- {
		e, holds := &p.Events[i], p.HeldAt(i)
		concernsLock := slices.ContainsFunc(holds, isLock) || (len(holds) == 0 && p.TouchesLock(i))
		if e.Worker == p.Events[work].Worker && isTurn(e) && !concernsLock {
			return p.at(i), true
		}
	}
	return p, false
}

// outlastRedelivery lengthens the runs with faults of one program that never ends, so that they outlast a redelivery.
func (c *calibration) outlastRedelivery() (r result, _ error) {
	n := c.planner
	p, hasClaim := n.firstPoint(c.together[0]).lastClaim()
	if !hasClaim || c.unchecked || c.Workers == 1 {
		return r, nil
	}
	longest := longestRun(p.Trace, c.Workers)
	delay, err := c.measureRedelivery(p, &r, longest, n.stop-p.request().At, afterLease(slowestRhythm))
	usual := p.Events[p.FirstWorkOf("", 0)].At - p.request().At
	if err != nil || delay <= usual+finishTime { // the work has not waited for the paused worker
		return r, err
	}
	workEnd, _ := p.EndOfWork()
	wait := (afterLease(delay) + finishTime).Round(time.Second)
	longer := plan.Plan{Starts: p.plan.Starts, Stop: (workEnd + wait + finishTime).Round(time.Second)}
	hasRoom := longer.Stop <= n.stop
	if !hasRoom {
		hasRoom, err = allows(c, longer, p.Trace)
	}
	if hasRoom {
		n.redelivery, n.redeliveryStop = wait, longer.Stop
	} else if p.request().At+delay > n.stop {
		r.doubt = because(NoRoomForTakeover, format.Seconds(wait), format.Seconds(n.stop))
	}
	return r, err
}

// pausesAcrossRedelivery returns the pauses of one program between its claim and its work that outlast a redelivery.
func (g *program) pausesAcrossRedelivery() (r result, _ error) {
	n := g.planner
	for _, p := range n.firstPoint(g.together[0]).beforeWork("", 0) {
		r.plans = append(r.plans, n.pauseAt(p, n.redelivery))
	}
	r.plans = g.shard(r.plans)
	return r, nil
}

// measureRedelivery takes a worker away at a point, for longer and longer waits in runs of at most the length longest.
// It returns how long it takes until others have taken up the work. If some is still undone, it adds an omission to r.
// A pause is the slower case, because no restart helps. Without a rival, only the restart after a crash can take the
// work up.
func (c *calibration) measureRedelivery(
	p point, r *result, longest time.Duration, waits ...time.Duration,
) (delay time.Duration, _ error) {
	at, fault := p.request().At, p.fault(plan.Crash)
	hasRival := len(c.Programs) == 0 || len(p.Replicas) == 0 || slices.Contains(p.Replicas, p.program()+".2")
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
		if delay, isComplete = o.facts.Stored().Redelivery(p.Facts, p.event); isComplete {
			return delay, nil
		}
		waited = wait
	}
	if waited > 0 {
		r.omit(NoRedelivery, cmp.Or(p.program(), "a worker"), format.Seconds(waited))
	}
	return delay, nil
}
