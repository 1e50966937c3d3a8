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

// A queue gives each job to one worker. A rival gets the same job only when a reclaimer queues it again, or when the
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
	// slowestRhythm bounds the wait for a reclaim or a redelivery, because every run with a fault pays for it.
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
	// redeliveryStop is the length of a loop's run that has room for the redelivery.
	redeliveryStop time.Duration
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
	return (n.stop + 2*n.takeoverTime() + n.profile.Duration).Round(time.Second)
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
func (w pipeline) showsMore(longer, first *facts.Facts) bool {
	_, wasDone := first.EndOfWork()
	_, isDone := longer.EndOfWork()
	hasNewPeriod := w.silentScheduler(first) != "" && w.silentScheduler(longer) == ""
	return (isDone && !wasDone) || (first.IsBroken() && !longer.IsBroken()) || hasNewPeriod
}

// learnRhythm learns the leases and the period from the run of one replica of each program.
func (c *calibration) learnRhythm() (result, error) {
	n := c.planner
	if !n.workload().hasFixedStop {
		return result{}, nil
	}
	f, replicas := c.examine(c.alone), len(n.programs.Replicas())
	n.longest = longestRun(f.Trace, replicas)
	n.leaseLimit = max(fittingLength(f.Trace)*time.Duration(f.Workers)/time.Duration(replicas), n.longest)
	n.learnLeases(f)
	n.workEnd, _ = f.EndOfWork()
	for worker := 1; worker <= f.Workers; worker++ {
		if period, last := f.PeriodOf(worker, slices.Contains(n.schedulers, f.ProgramOf(worker))); period > n.period {
			n.period, n.round = period, last
		}
	}
	return result{}, nil
}

// longestRun returns the length of the longest run of some workers that fits a trace, judging by a usual run.
func longestRun(usual *trace.Trace, workers int) time.Duration {
	longest := longestStop + longestStop/2
	shortest := max(usual.Stop, finishTime) // rounding would keep a shorter length from falling
	for longest > shortest && !fits(usual, longest*time.Duration(workers)/time.Duration(usual.Workers)) {
		longest = (longest * 4 / 5).Round(time.Second)
	}
	return longest
}

// excludeUncheckedLeases leaves out the leases that guard nothing which the invariant sees, and that would make every
// run last for their length. A large application has some, as for the mail that follows an order.
func (c *calibration) excludeUncheckedLeases() (r result, err error) {
	e := c.planner
	waitsForFree := !c.profile.Workload.Loops() && c.Commands == 0 // nothing runs between two jobs
	// The run of one worker shows only the first request command, and another may do its work under the lease.
	if waitsForFree || len(c.LockKeys) > 0 || c.profile.Commands > 1 {
		return r, nil
	}
	patterns := c.examine(c.alone).LeasesApartFromWork(e.warmup-c.alone.Startup, slowestRhythm)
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
	n, w := c.planner, c.planner.workload()
	if w.passesWorkOn { // only now is it known which writes of all programs the invariant sees
		c.profile.Work = c.examine(c.alone).TotalWork()
	}
	if !c.mayPass() || c.Only != nil {
		return r, nil
	}
	for _, o := range c.together {
		n.learnLeases(c.examine(o))
	}
	for _, p := range w.claims(c.points) {
		switch delay, err := c.measureRedelivery(p, &r); {
		case err != nil:
			return r, err
		case delay > max(afterLease(slowestRhythm)+n.lease, n.stop):
			program := cmp.Or(p.program(), "the program")
			r.doubt = because(SlowRedelivery, program, format.Seconds(delay.Round(time.Second)))
		case delay > p.work.At-p.request().At+trace.NoticeableDelay: // the work has waited for the failed worker
			n.redelivery = max(n.redelivery, delay)
		}
	}
	doubt, err := w.makeRoom(c)
	r.doubt = cmp.Or(r.doubt, doubt)
	return r, err
}

// makeRoom has nothing to do, because the run of a job grows with its plan.
func (job) makeRoom(*calibration) (reason, error) { return reason{}, nil }

// makeRoom allows for the redelivery. The leases of one loop have runs of their own; see [takeoverRuns].
func (w endless) makeRoom(c *calibration) (doubt reason, err error) {
	if w.redelivery == 0 {
		return doubt, nil
	}
	run := w.workRuns[0]
	workEnd, _ := run.EndOfWork()
	wait := (afterLease(w.redelivery) + finishTime).Round(time.Second)
	longer := plan.Plan{Starts: run.plan.Starts, Stop: (workEnd + wait + finishTime).Round(time.Second)}
	hasRoom := longer.Stop <= w.stop
	if !hasRoom {
		hasRoom, err = allows(c, longer, run.Trace)
	}
	if hasRoom {
		w.redeliveryStop = longer.Stop
	} else if w.claims(nil)[0].request().At+w.redelivery > w.stop {
		doubt = because(NoRoomForTakeover, format.Seconds(wait), format.Seconds(w.stop))
	}
	return doubt, err
}

func (w pipeline) makeRoom(c *calibration) (doubt reason, err error) {
	room := w.longest
	if w.hasCheck {
		longer := plan.Plan{Starts: startTogether(w.workers), Stop: w.extendedStop()}
		if w.extends, err = allows(c, longer, c.together[0].Trace); !w.extends {
			room = w.stop
		}
	}
	if takeover := max(w.takeoverTime(), afterLease(w.longestLease)); w.workEnd+takeover+finishTime > room {
		doubt = because(NoRoomForTakeover, format.Seconds(takeover), format.Seconds(room))
	}
	return doubt, err
}
