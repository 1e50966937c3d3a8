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

// A queue gives each job to one worker. A rival gets the same job only when a sweeper queues it again, or when the
// queue redelivers it, so a pause or a run that ends earlier shows nothing.
//
//	worker.1  reads the order, is paused ............................ locks, sends the receipt
//	beat.1                                 queues the order again
//	worker.2                                                    locks, sends the receipt

const (
	// finishTime is what workers get to finish after a takeover or a pause.
	finishTime = 5 * time.Second
	// restartTime is what a replica needs to be restarted and to get ready.
	restartTime = 20 * time.Second
	// slowestRhythm bounds the wait for a sweep or a redelivery, because every run with a fault pays for it.
	slowestRhythm = 10 * time.Minute
)

// rhythm is how long it takes until work that a worker has dropped reaches another worker.
type rhythm struct {
	// lease is the longest lease of the user's locks that a run can outlast, and period the longest time between two
	// rounds of a loop.
	lease, period time.Duration
	// leaseLimit is the longest lease that a run can outlast. longestLease includes the leases beyond that limit,
	// which rule out a pass, but not the search for bugs that need no takeover.
	leaseLimit, longestLease time.Duration
	// round is a time at which that loop does its work.
	round time.Duration
	// redelivery is the longest time that was seen to pass between a fault and the takeover of its work.
	redelivery time.Duration
	// workEnd is when the work of one arrival is done, and longest is the length of the longest run that fits a trace.
	workEnd, longest time.Duration
}

// learnLeases adds the leases of a run without faults.
func (r *rhythm) learnLeases(f *facts.Facts) {
	r.lease = max(r.lease, f.UsersLease(r.leaseLimit))
	r.longestLease = max(r.longestLease, f.UsersLease(trace.Forever))
}

// resend returns how long after the end of a lease its work may come again, or 0 if nothing has recurred.
func (r rhythm) resend() time.Duration {
	wait := r.period
	if r.redelivery > r.lease+r.period { // it takes several rounds, and one more after a fault at another time
		wait += r.redelivery - r.lease
	}
	if wait == 0 {
		return 0
	}
	return (wait + finishTime).Round(time.Second)
}

// takeoverTime returns how long after a fault another worker has surely taken over, if any does.
func (r rhythm) takeoverTime() time.Duration {
	return (afterLease(r.lease) + max(r.resend(), restartTime)).Round(time.Second)
}

// extendedStop returns the length of a run that has room for a pause and a takeover.
func (n *planner) extendedStop() time.Duration {
	return (n.stop + 2*n.programSet.takeoverTime() + n.profile.Duration).Round(time.Second)
}

// silentScheduler returns a scheduler that has not been seen to do anything twice, or "".
func (e *programSet) silentScheduler(f *facts.Facts) string {
	for worker := 1; worker <= f.Workers; worker++ {
		program := f.ProgramOf(worker)
		if !slices.Contains(e.schedulers, program) || !f.Exit(worker).Stopped {
			continue
		}
		if period, _ := f.PeriodOf(worker, true); period == 0 {
			return program
		}
	}
	return ""
}

// needsMoreTime reports whether a run has ended before the work did, or before a scheduler's second round.
func (e *programSet) needsMoreTime(f *facts.Facts) bool {
	_, isDone := f.EndOfWork()
	return !f.PrintedTwice() && (!isDone || f.IsBroken() || e.silentScheduler(f) != "")
}

// showsMore reports whether a longer run has shown what the first run has lacked the time for.
func (e *programSet) showsMore(longer, first *facts.Facts) bool {
	_, wasDone := first.EndOfWork()
	_, isDone := longer.EndOfWork()
	hasNewPeriod := e.silentScheduler(first) != "" && e.silentScheduler(longer) == ""
	return (isDone && !wasDone) || (first.IsBroken() && !longer.IsBroken()) || hasNewPeriod
}

// learnRhythm learns from a run without faults, and returns why the rhythm is not known, or no reason.
func (e *programSet) learnRhythm(f *facts.Facts) reason {
	replicas := len(e.programs.Replicas())
	e.longest = longestRun(f.Trace, replicas)
	e.leaseLimit = max(fittingLength(f.Trace)*time.Duration(f.Workers)/time.Duration(replicas), e.longest)
	e.learnLeases(f)
	e.workEnd, _ = f.EndOfWork()
	for worker := 1; worker <= f.Workers; worker++ {
		if period, last := f.PeriodOf(worker, slices.Contains(e.schedulers, f.ProgramOf(worker))); period > e.period {
			e.period, e.round = period, last
		}
	}
	if program := e.silentScheduler(f); program != "" {
		return because(SilentScheduler, program, format.Seconds(f.Stop))
	}
	return reason{}
}

// longestRun returns the length of the longest run of some workers that fits a trace, judging by a usual run.
func longestRun(usual *trace.Trace, workers int) time.Duration {
	longest := longestStop + longestStop/2
	for longest > usual.Stop && !fits(usual, longest*time.Duration(workers)/time.Duration(usual.Workers)) {
		longest = (longest * 4 / 5).Round(time.Second)
	}
	return longest
}

// excludeUncheckedLeases leaves out the leases that guard nothing which the invariant sees, and that would make every
// run last for their length. A large application has some, as for the mail that follows an order.
func (c *calibration) excludeUncheckedLeases() (r result, err error) {
	e := c.planner.programSet
	// The run of one worker shows only the first request command, and another may do its work under the lease.
	if e == nil || len(c.LockKeys) > 0 || c.profile.Commands > 1 {
		return r, nil
	}
	patterns := c.examine(c.alone).LeasesApartFromWork(e.warmup(), slowestRhythm)
	for _, pattern := range patterns {
		lock := c.profile.Locks[pattern]
		r.omit(UncheckedLease, lock.Example, format.Seconds(lock.TTL))
		c.learner.Exclude(pattern)
	}
	if len(patterns) > 0 {
		e.lease, e.longestLease = 0, 0
		e.learnLeases(c.examine(c.alone))
	}
	return r, nil
}

// followRhythm measures the redelivery, and finds out whether the runs have room for a takeover.
func (c *calibration) followRhythm() (r result, err error) {
	n, e := c.planner, c.planner.programSet
	if e != nil {
		c.profile.Work = c.examine(c.alone).TotalWork()
	}
	switch {
	case !n.workload().hasFixedStop || !c.mayPass() || c.Only != nil:
		return r, nil
	case e == nil:
		return c.outlastRedelivery()
	}
	for _, o := range c.together {
		e.learnLeases(c.examine(o))
	}
	for _, p := range c.claims() {
		delay, err := c.measureRedelivery(p, &r, e.longest, e.takeoverTime(), 4*time.Minute, longestStop)
		switch {
		case err != nil:
			return r, err
		case delay > slowestRhythm+e.lease:
			r.doubt = because(SlowRedelivery, p.program(), format.Seconds(delay.Round(time.Second)))
		default:
			e.redelivery = max(e.redelivery, delay)
		}
	}
	if e.hasCheck {
		longer := plan.Plan{Starts: startTogether(c.Workers), Stop: n.extendedStop()}
		if n.extends, err = allows(c, e.cast(longer), c.together[0].Trace); err != nil {
			return r, err
		}
	}
	takeover := max(e.takeoverTime(), afterLease(e.longestLease))
	room, needed := e.longest, e.workEnd+takeover+finishTime
	if e.hasCheck && !n.extends {
		room = n.stop
	}
	if needed > room {
		r.doubt = cmp.Or(r.doubt, because(NoRoomForTakeover, format.Seconds(takeover), format.Seconds(room)))
	}
	return r, nil
}
