package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/deployment"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// planner makes plans.
type planner struct {
	profile    *facts.Profile
	deployment deployment.Deployment
	workers    int
	grace      time.Duration
	// handlesSIGTERM is false if the program has no handler, so that SIGTERM is the same as a crash.
	handlesSIGTERM bool
	// usesDirectories is true if the program lists, renames or removes data files.
	usesDirectories bool
	// stop is the end of a run of a program that never ends. extends is true if a run with a fault
	// may last longer.
	stop    time.Duration
	extends bool
	// startup is how long one replica of a service takes to get ready.
	startup time.Duration
}

// recoveryTime is the time that a program needs to recover from any fault.
func (n *planner) recoveryTime() time.Duration {
	return (min(n.profile.Lease(), time.Minute) * 5 / 2).Round(time.Second)
}

// singleFaults returns the plans with one fault at some points: those that are likeliest to show a bug, and the rest.
func (n *planner) singleFaults(points []point) (likely, rest []plan.Plan) {
	seen := map[string]bool{}
	isNew := func(p plan.Plan) bool {
		isDuplicate := seen[p.String()]
		seen[p.String()] = true
		return !isDuplicate
	}
	atLocks := slices.DeleteFunc(slices.Clone(points), func(p point) bool { return !p.mayTouchLock() })
	likely = filter(slices.Concat(n.inRounds(lockRounds, atLocks), n.inRounds(holderRounds, points)), isNew)
	rest = slices.Concat(n.inRounds(delayRounds, points), n.sharedPlans(points), n.inRounds(laterRounds, points))
	return likely, filter(rest, isNew)
}

func (n *planner) inRounds(rounds []round, points []point) (plans []plan.Plan) {
	for _, r := range rounds {
		for _, p := range points {
			if n.applies(r, p) {
				plans = append(plans, n.plansAt(r, p)...)
			}
		}
	}
	return plans
}

// withDelay returns the first plan for a round at a point, with the fault's duration set to delay.
func (n *planner) withDelay(r round, p point, delay time.Duration) plan.Plan {
	first := n.plansAt(r, p)[0]
	fault := first.Last()
	fault.For = delay
	return first.WithFaults(fault)
}

// sharedPlans returns plans in which a service's other requests overtake the first request at the same
// replica. A pause would stop the whole replica, so one reply is delayed instead.
func (n *planner) sharedPlans(points []point) (plans []plan.Plan) {
	// maxDelay is below the usual timeouts of clients.
	const maxDelay = 500 * time.Millisecond
	if !n.workload().hasReplicas || n.workers == 1 {
		return nil
	}
	for _, p := range points {
		if delay := n.delay(p, short); delay > 0 && p.isAlone() && p.request().Kind != trace.File {
			shared := n.withDelay(round{plan.SlowCall, short}, p, min(delay, maxDelay))
			shared.Shared = true
			plans = append(plans, shared)
		}
	}
	return plans
}

// clockPlans returns plans in which a worker whose clock is ahead by more than a lease contends with a
// holder. The clock can matter only if a worker sends its time of day to the lock. Go functions get no such
// plans, because they share one clock.
func (n *planner) clockPlans(points []point) (plans []plan.Plan) {
	const maxPlans = 4
	r, lockIsInRedis := round{plan.PauseAfter, brief}, len(n.profile.Locks) > 0
	sendsTime := func(p point) bool {
		mayBeLock := p.TouchesLock(p.event) || !lockIsInRedis
		return mayBeLock && len(p.request().Times) > 0
	}
	if n.workers == 1 || points[0].InProcess || !slices.ContainsFunc(points, sendsTime) {
		return nil
	}
	for _, p := range points {
		h := p.hold()
		keepsLock := h != nil && h.End != p.event
		mayTakeLock := !lockIsInRedis && sendsTime(p)
		if len(plans) == maxPlans || !n.applies(r, p) || !(keepsLock || mayTakeLock) {
			continue
		}
		paused := n.plansAt(r, p)[0]
		offset := min(max(n.profile.Lease(), p.storedLease())*12/10, plan.MaxTime).Round(time.Second)
		rival := paused.Last().Worker%len(paused.Starts) + 1
		clock := plan.Fault{Kind: plan.ClockAhead, Worker: rival, For: max(offset, time.Second)}
		plans = append(plans, paused.WithFaults(clock, paused.Last()))
	}
	return plans
}

// plansAt returns the plans for one round at one point.
func (n *planner) plansAt(r round, p point) (plans []plan.Plan) {
	fault := n.faultAt(r, p)
	for _, starts := range n.arrivalsFor(r, p, fault) {
		plans = append(plans, n.planAt(p, starts, fault))
	}
	if r.length == long && p.isAlone() && n.profile.Commands > 1 {
		plans = append(plans, n.withRetry(plans[0]))
	}
	if r == (round{plan.Terminate, short}) {
		plans = append(plans, n.signalsBeforeWrite(p, fault)...)
	}
	hasRivalsInTime := r.length == long || !p.isAlone()
	if r.kind != plan.Terminate || !hasRivalsInTime || !p.renews() {
		return plans
	}
	// Also send SIGTERM just before a renewal, when the lease has the least time left.
	const signalLead = 10 * time.Millisecond
	last := plans[len(plans)-1]
	grace := cmp.Or(n.grace, plan.DefaultGrace)
	for _, renewal := range []time.Duration{p.request().At, p.renewalWithin(grace - signalLead)} {
		fault.Request, fault.At = 0, (renewal - signalLead).Truncate(time.Microsecond)
		plans = append(plans, last.WithFaults(fault))
	}
	return plans
}

// planAt returns the plan of a point's run, with other start times and a fault.
func (n *planner) planAt(p point, starts []time.Duration, fault plan.Fault) plan.Plan {
	like := plan.Plan{Starts: starts, Commands: p.plan.Commands, ColdStart: p.plan.ColdStart}
	like.Directories = n.usesDirectories
	return n.withStop(like.WithFaults(fault))
}

// withRetry returns a plan in which every request command of a service comes again after the fault, one after the
// other, beginning with the command that has failed.
func (n *planner) withRetry(p plan.Plan) plan.Plan {
	p.Starts = plan.Staggered(n.workers, p.Starts[1], n.profile.Duration+arrivalGap)
	p.Commands = []int{p.Command(0), p.Command(0)}
	return n.withStop(p)
}

// signalsBeforeWrite returns the plan with SIGTERM shortly before a holder's write, if the write follows a long
// step. After a signal at the start of that step, the holder would be killed before it writes.
func (n *planner) signalsBeforeWrite(p point, fault plan.Fault) []plan.Plan {
	lead := cmp.Or(n.grace, plan.DefaultGrace) / 2
	e, previous := p.request(), p.PreviousRequest(p.event)
	if previous == nil || e.At-previous.At <= lead || !p.IsWork(p.event) || p.hold() == nil {
		return nil
	}
	fault.Request, fault.At = 0, (e.At - lead).Truncate(time.Microsecond)
	starts := p.plan.Starts
	if p.isAlone() {
		starts = plan.Staggered(n.workers, fault.At+trace.ReplyTime-p.lead(), arrivalGap)
	}
	return []plan.Plan{n.planAt(p, starts, fault)}
}

func (n *planner) faultAt(r round, p point) plan.Fault {
	e := p.request()
	fault := plan.Fault{Kind: r.kind, Worker: e.Worker, Request: e.Request}
	// A worker that wakes to access a file and then makes a request can only be paused at the request.
	previous := p.PreviousRequest(p.event)
	followsFile := previous != nil && previous.Kind == trace.File && e.At-previous.At <= time.Millisecond
	if r.kind == plan.PauseBefore && !followsFile {
		fault.Request, fault.At = 0, e.At.Truncate(time.Microsecond)
	}
	switch {
	case r.kind.Delays():
		fault.For = n.delay(p, r.length)
	case r.kind == plan.Outage:
		fault.For = n.outage(p)
	case r.kind == plan.Terminate:
		fault.For = n.grace
	}
	return fault
}

// arrivalsFor returns the sets of worker start times to try with a fault. If the point is from a run of one
// worker, the other workers are timed to arrive at the fault, or when the lease has ended.
func (n *planner) arrivalsFor(r round, p point, fault plan.Fault) [][]time.Duration {
	switch {
	case !p.isAlone():
		return [][]time.Duration{p.plan.Starts}
	case r.length == long:
		return n.arrivalsAfterLease(p, fault)
	}
	e := p.request()
	all := [][]time.Duration{plan.Staggered(n.workers, e.At+trace.ReplyTime-p.lead(), arrivalGap)}
	if r.kind == plan.Failover && n.deployment.Elects() && e.Server == "" {
		// Workers that come during the election may give up.
		all = append(all, plan.Staggered(n.workers, e.At+trace.ElectionTime-p.lead(), arrivalGap))
	}
	return all
}

func (n *planner) arrivalsAfterLease(p point, fault plan.Fault) [][]time.Duration {
	e, h := p.request(), p.hold()
	arrival := e.At + afterLease(p.lease())
	mayEndRenewals := slices.Contains([]plan.Kind{plan.LoseRequest, plan.Terminate, plan.Restart}, fault.Kind)
	if mayEndRenewals && h != nil && h.LeaseEndAt(e.At) > 0 {
		arrival = max(h.LeaseEndAt(e.At)-p.lead(), e.At) + 5*time.Millisecond
	}
	all := [][]time.Duration{plan.Staggered(n.takeoverWorkers(), arrival, arrivalGap)}
	if !fault.Kind.Pauses() || h.Ending != facts.Released {
		return all
	}
	if extension := p.plainExtension(fault.Kind); extension != nil && n.workers > 1 {
		// The paused worker extends the lock while the second worker holds it.
		all = append(all, plan.Staggered(n.takeoverWorkers(), extension.At+fault.For-(h.From+h.To)/2, arrivalGap))
	}
	if n.workers > 2 || (n.workers == 2 && p.hasFinished(h)) {
		// The paused worker releases while the second worker holds the lock, and then the third asks.
		release := h.To + fault.For
		second, third := release-(h.From+h.To)/2, release+time.Millisecond-h.From
		all = append(all, plan.Staggered(n.workers, second, third-second))
	}
	return all
}

// takeoverWorkers returns how many workers a run needs in which one takes over from another.
func (n *planner) takeoverWorkers() int { return min(n.workers, max(2, n.profile.Needed)) }
