package app

import (
	"cmp"
	"slices"
	"time"
)

// planner makes the plans with faults.
type planner struct {
	profile *Profile
	workers int
	// stop is the end of a run in a program that never ends, and extends whether a fault may
	// postpone it.
	stop    time.Duration
	extends bool
	// sigterm is true if the program handles it. Otherwise it is a crash.
	sigterm bool
	grace   time.Duration
	// elects is true if the servers take a while to replace a primary.
	elects bool
	// mayStop reports whether a server gets outages.
	mayStop func(server string) bool
}

// round is one fault, which is tried at all points.
type round struct {
	fault  Fault
	length length
}

// rounds lists the faults in the order in which they are tried: first those that leave leases
// alone, so that a bug is shown with the mildest fault.
var rounds = []round{
	{PauseAfter, brief}, {PauseBefore, brief},
	{PauseAfter, short}, {PauseBefore, short}, {LoseReply, short}, {LoseRequest, short}, {Terminate, short}, {SlowCall, short},
	{Crash, short}, {Crash, long}, {LoseReply, long}, {LoseRequest, long}, {Terminate, long},
	{PauseAfter, long}, {PauseBefore, long}, {SlowCall, long}, {Outage, short}, {Election, short}, {Failover, short},
}

// handOvers are the rounds in which a lock changes hands. A repeated point gets only these.
var handOvers = []round{{Terminate, short}, {Crash, long}, {PauseAfter, long}}

func (n planner) plans(at []point) (all []Plan) {
	for _, r := range rounds {
		if r == (round{LoseReply, short}) { // after the short pauses
			all = append(all, n.sharedPlans(at)...)
		}
		for _, p := range at {
			if n.applies(r, p) {
				all = append(all, n.plansAt(r, p)...)
			}
		}
	}
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(p Plan) bool {
		isDuplicate := seen[p.String()]
		seen[p.String()] = true
		return isDuplicate
	})
}

// timeoutPlans returns the longest pauses that clients with these timeouts do not notice.
func (n planner) timeoutPlans(at []point, timeouts map[Kind]time.Duration) (plans []Plan) {
	r := round{PauseAfter, short}
	for _, p := range at {
		if timeout := timeouts[p.Events[p.event].Kind]; timeout > 0 && timeout < p.delay(short) && n.applies(r, p) {
			plan := n.plansAt(r, p)[0]
			plan.For = (timeout * 9 / 10).Round(time.Millisecond)
			plans = append(plans, plan)
		}
	}
	return plans
}

// clockPlans lets a worker whose clock is ahead by more than a lease meet a holder. That can matter
// only if a worker sends its time of day to the lock. A Go function has no clock of its own.
func (n planner) clockPlans(at []point) (plans []Plan) {
	const maxPlans = 4
	r, inRedis := round{PauseAfter, brief}, len(n.profile.Locks) > 0
	sendsTime := func(p point) bool {
		return (p.requests[p.event] != "" || !inRedis) && timestamp.MatchString(p.Events[p.event].Text)
	}
	if n.workers == 1 || at[0].InProcess || !slices.ContainsFunc(at, sendsTime) {
		return nil
	}
	for _, p := range at {
		if h := p.hold(); len(plans) < maxPlans && n.applies(r, p) && (h != nil && h.end != p.event || !inRedis && sendsTime(p)) {
			plan := n.plansAt(r, p)[0]
			offset := min(max(n.profile.ttl()*12/10, p.storedLease()*12/10), maxTime).Round(time.Second)
			plan.Earlier = Injection{Fault: ClockAhead, Worker: plan.Worker%len(plan.Starts) + 1, For: max(offset, time.Second)}
			plans = append(plans, plan)
		}
	}
	return plans
}

func (n planner) applies(r round, p point) bool {
	e, held := &p.Events[p.event], p.hold() != nil
	fault, late, delay := r.fault, r.length == long, p.delay(r.length)
	switch {
	case p.repeated && !slices.Contains(handOvers, r):
		return false
	case fault.delays() && (delay <= 0 || late && (!held || n.profile.Endless && delay > maxDelay)):
		return false
	case r.length == brief && (slices.Contains(p.refused, p.event) || p.isFrameworks(p.event) || fault == PauseBefore && p.previous() == nil):
		return false
	case fault == PauseBefore: // the access to a file follows its request, so that it has PauseAfter
		return e.Kind != File && !p.followsReply()
	case fault == Terminate && !held: // a waiter may clean up what is not its own
		return n.sigterm && !late && slices.Contains(p.refused, p.event)
	case fault == Terminate:
		return n.sigterm && (!late || len(p.hold().leases) > 1 && len(p.Plan.Starts) == 1)
	case fault == Failover:
		return e.Kind == "redis" && held && e.Write
	case fault == Election:
		return n.elects && e.Kind == "redis" && e.Server == "" && (held || e.Write)
	case fault == Outage:
		return e.Kind == "redis" && n.mayStop(e.Server) && (held || e.Write)
	case fault == SlowCall:
		return e.Kind != File && held && (e.Kind != "redis" || !late)
	case fault == LoseReply, fault == LoseRequest:
		// A read that is lost and a reply to it that is lost look the same to everybody.
		return e.Kind != File && (e.works() || fault == LoseReply && e.MayWrite || fault == LoseRequest && !late) && (!late || len(p.Plan.Starts) == 1)
	case fault == Crash:
		return (e.works() || held) && (late || n.profile.Needed == 1 && len(p.Plan.Starts) == 1) // waiters must take over
	}
	return true
}

// signalLead is how long before a renewal a holder gets SIGTERM.
const signalLead = 10 * time.Millisecond

// plansAt returns the plans for one fault at one point. If the point is from a run of one worker,
// the others start when that matters: at the fault, or when the lease has ended.
func (n planner) plansAt(r round, p point) (plans []Plan) {
	e, fault, late := &p.Events[p.event], r.fault, r.length == long
	plan := Plan{Starts: p.Plan.Starts, Commands: p.Plan.Commands, Injection: Injection{Fault: fault, Worker: e.Worker, Request: e.Request}}
	// A worker that wakes to access a file and then makes a request can only be paused at the request.
	if previous := p.previous(); fault == PauseBefore && (previous == nil || previous.Kind != File || e.At-previous.At > time.Millisecond) {
		plan.Request, plan.At = 0, e.At.Truncate(time.Microsecond)
	}
	switch {
	case fault.delays():
		plan.For = p.delay(r.length)
	case fault == Outage:
		plan.For = p.outage()
	case fault == Terminate:
		plan.For = n.grace
	}
	arrivals, h := [][]time.Duration{plan.Starts}, p.hold()
	if len(plan.Starts) == 1 && !late {
		arrivals[0] = staggered(n.workers, e.At+3*time.Millisecond-p.lead(), 10*time.Millisecond)
		if fault == Failover && n.elects && e.Server == "" { // those who come during the election may give up
			arrivals = append(arrivals, staggered(n.workers, e.At+electionTime-p.lead(), 10*time.Millisecond))
		}
	} else if len(plan.Starts) == 1 {
		ttl := n.profile.ttl()
		if h != nil && h.ttl > 0 {
			ttl = h.ttl
		}
		arrival := e.At + ttl*21/20
		if end := h.leaseEndAt(e.At); end > 0 && (fault == LoseRequest || fault == Terminate) { // there may be no further renewal
			arrival = max(end-p.lead(), e.At) + 5*time.Millisecond
		}
		arrivals[0] = staggered(min(n.workers, max(2, n.profile.Needed)), arrival, 10*time.Millisecond)
		if fault.pauses() && h.how == released && (n.workers > 2 || n.workers == 2 && p.hasFinished(h)) {
			// The paused worker releases while the second holds the lock, and then the third asks.
			release := h.to + plan.For
			second, third := release-(h.from+h.to)/2, release+time.Millisecond-h.from
			arrivals = append(arrivals, staggered(n.workers, second, third-second))
		}
	}
	for _, plan.Starts = range arrivals {
		plan.Stop = n.end(plan)
		plans = append(plans, plan)
	}
	if fault == Terminate && p.renews() && (late || len(p.Plan.Starts) > 1) { // before the renewal, the least of the lease is left
		for _, renewal := range []time.Duration{e.At, p.renewalWithin(cmp.Or(n.grace, DefaultGrace) - signalLead)} {
			plan.Request, plan.At = 0, (renewal - signalLead).Truncate(time.Microsecond)
			plans = append(plans, plan)
		}
	}
	return plans
}

// end returns when the workers of a plan are stopped.
func (n planner) end(p Plan) time.Duration {
	ttl := min(n.profile.ttl(), maxDelay)
	switch {
	case n.profile.Endless && n.extends && p.Fault != NoFault:
		return n.stop + n.extension()
	case n.profile.Endless:
		return n.stop
	}
	turns := time.Duration(len(p.Starts)) * (n.profile.Duration + ttl)
	return (slices.Max(append([]time.Duration{0}, p.Starts...)) + p.Earlier.For + p.For + turns + stopGrace).Round(time.Second)
}

// extension is the time that a program needs to recover from any fault.
func (n planner) extension() time.Duration {
	return (min(n.profile.ttl(), time.Minute) * 5 / 2).Round(time.Second)
}
