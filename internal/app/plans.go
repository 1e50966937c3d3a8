package app

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// maxPoints bounds the requests at which faults are injected.
const maxPoints = 30

// point is a request of a run without faults, at which faults are injected.
type point struct {
	evidence
	event int
}

// points returns the requests of the given runs that differ in code or outcome. Of a repeated
// write it takes the first and the last. If there are too many, those around locks are kept.
func points(runs ...evidence) (kept []point, omitted int) {
	seen := map[string]bool{}
	for _, v := range runs {
		first, last := map[string]int{}, map[string]int{}
		for i, e := range v.Events {
			if e.Request == 0 || e.At < 0 || isNoScript(&e) || v.isFrameworks(i) && (!e.Write || len(v.heldAt(v.Trace, i)) == 0) {
				continue
			}
			class := v.class(i)
			if f, ok := first[class]; !ok && !seen[class] {
				first[class], seen[class] = i, true
			} else if ok && v.Events[f].Worker == e.Worker && e.works() && !slices.Contains(v.refused, i) {
				last[class] = i
			}
		}
		for _, i := range slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Values(first)), maps.Values(last)))) {
			kept = append(kept, point{v, i})
		}
	}
	slices.SortStableFunc(kept, func(a, b point) int { return a.remoteness() - b.remoteness() })
	return kept[:min(len(kept), maxPoints)], max(len(kept)-maxPoints, 0)
}

// class is equal for requests at which a fault is likely to have the same effect.
func (v evidence) class(event int) string {
	e := &v.Events[event]
	class := e.Line + " " + e.site() + v.effect(event)
	if v.requests[event] != "" {
		class += pattern(e.Text)
	}
	if slices.Contains(v.refused, event) {
		class += " refused"
	}
	return class
}

func (p point) remoteness() int {
	switch e := &p.Events[p.event]; {
	case p.requests[p.event] != "" || len(p.heldAt(p.Trace, p.event)) > 0:
		return 0
	case e.Line != "":
		return 1
	}
	return 2
}

// hold returns the hold whose lease a pause at the point would end first, or nil.
func (p point) hold() *hold {
	holds := p.heldAt(p.Trace, p.event)
	if len(holds) == 0 {
		return nil
	}
	return slices.MinFunc(holds, func(a, b *hold) int { return cmp.Compare(cmp.Or(a.ttl, forever), cmp.Or(b.ttl, forever)) })
}

// lengths returns a delay that the worker's lease survives, and one that it does not. The
// latter is 0 if no lock is known.
func (p point) lengths() (short, long time.Duration) {
	ttl := p.profile.ttl()
	if len(p.profile.Locks) == 0 {
		return time.Second / 2, 0
	}
	short = ttl * 3 / 10
	if h := p.hold(); h != nil && h.ttl > 0 {
		ttl, short = h.ttl, min(h.slack(p.Events[p.event].At)*9/10, max(time.Minute, h.ttl/10))
	}
	long = ttl * 12 / 10
	if !p.profile.Endless {
		long += p.profile.Duration
	}
	return min(short, maxDelay).Round(time.Millisecond), min(long, maxTime/4).Round(time.Millisecond)
}

// outage returns how long a server is down: beyond the lease if the lock is meant to do without it.
func (p point) outage() time.Duration {
	short, long := p.lengths()
	if p.isVote(p.event) {
		return min(long, maxDelay)
	}
	return max(short, 10*time.Millisecond)
}

// maxDelay bounds short delays, and the long ones of programs that never end.
const maxDelay = 5 * time.Minute

// followsReply reports whether the worker sends the request as soon as it has the previous
// reply. A pause before it is then a pause after the previous request.
func (p point) followsReply() bool {
	previous := p.previous()
	return previous != nil && previous.Kind != File && previous.Answered == p.Events[p.event].At
}

// previous returns the worker's request before the point, or nil.
func (p point) previous() *Event {
	for i, e := range slices.Backward(p.Events[:p.event]) {
		if e.Worker == p.Events[p.event].Worker && e.Request > 0 {
			return &p.Events[i]
		}
	}
	return nil
}

// planner makes the plans with faults.
type planner struct {
	profile *Profile
	workers int
	// stop is the end of a run in a program that never ends, and extends whether a fault may
	// postpone it.
	stop    time.Duration
	extends bool
	sigterm bool
	// elects is true if the servers take a while to replace a primary.
	elects bool
	// mayStop reports whether a server gets outages.
	mayStop func(server string) bool
}

// rounds lists the faults in the order in which they are tried: first those that leave leases
// alone, so that a bug is shown with the mildest fault.
var rounds = []struct {
	fault Fault
	long  bool
}{
	{PauseAfter, false}, {PauseBefore, false}, {LoseReply, false}, {LoseRequest, false}, {Terminate, false}, {SlowCall, false},
	{Crash, false}, {Crash, true}, {LoseReply, true}, {LoseRequest, true}, {Terminate, true},
	{PauseAfter, true}, {PauseBefore, true}, {SlowCall, true}, {Outage, false}, {Election, false}, {Failover, false},
}

func (n planner) plans(at []point) (all []Plan) {
	for _, round := range rounds {
		if round.fault == LoseReply && !round.long { // after the short pauses
			all = append(all, n.sharedPlans(at)...)
		}
		for _, p := range at {
			if n.applies(round.fault, round.long, p) {
				all = append(all, n.plansAt(round.fault, round.long, p)...)
			}
		}
	}
	return all
}

func (n planner) applies(fault Fault, long bool, p point) bool {
	e, held := &p.Events[p.event], p.hold() != nil
	short, longer := p.lengths()
	switch {
	case fault.delays() && (long && (longer == 0 || !held || n.profile.Endless && longer > maxDelay) || !long && short <= 0):
		return false
	case fault == PauseBefore: // the access to a file follows its request, so that it has PauseAfter
		return e.Kind != File && !p.followsReply()
	case fault == Terminate:
		return n.sigterm && held && (!long || len(p.hold().leases) > 1 && len(p.Plan.Starts) == 1)
	case fault == Failover:
		return e.Kind == "redis" && held && e.Write
	case fault == Election:
		return n.elects && e.Kind == "redis" && e.Server == "" && (held || e.Write)
	case fault == Outage:
		return e.Kind == "redis" && n.mayStop(e.Server) && (held || e.Write)
	case fault == SlowCall:
		return e.Kind != File && held && (e.Kind != "redis" || !long)
	case fault == LoseReply, fault == LoseRequest:
		// A read that is lost and a reply to it that is lost look the same to everybody.
		return e.Kind != File && (e.works() || fault == LoseReply && e.MayWrite || fault == LoseRequest && !long) && (!long || len(p.Plan.Starts) == 1)
	case fault == Crash:
		return (e.works() || held) && (long || n.profile.Needed == 1 && len(p.Plan.Starts) == 1) // waiters must take over
	}
	return true
}

// plansAt returns the plans for one fault at one point. If the point is from a run of one worker,
// the others start when that matters: at the fault, or when the lease has ended.
func (n planner) plansAt(fault Fault, long bool, p point) (plans []Plan) {
	e := &p.Events[p.event]
	short, longer := p.lengths()
	plan := Plan{Starts: p.Plan.Starts, Commands: p.Plan.Commands, Fault: fault, Worker: e.Worker, Request: e.Request}
	// A worker that wakes to access a file and then makes a request can only be paused at the request.
	if previous := p.previous(); fault == PauseBefore && (previous == nil || previous.Kind != File || e.At-previous.At > time.Millisecond) {
		plan.Request, plan.At = 0, e.At.Truncate(time.Microsecond)
	}
	if fault.delays() {
		plan.For = short
		if long {
			plan.For = longer
		}
	}
	if fault == Outage {
		plan.For = p.outage()
	}
	arrivals, h := [][]time.Duration{plan.Starts}, p.hold()
	if len(plan.Starts) == 1 && !long {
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
		if fault.pauses() && h.how == released && n.workers > 2 {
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
	return plans
}

// lead returns how long a worker takes from its start to its first request.
func (p point) lead() time.Duration {
	i := slices.IndexFunc(p.Events, func(e Event) bool { return e.Request > 0 && e.At >= 0 })
	return p.Events[i].At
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
	return (slices.Max(append([]time.Duration{0}, p.Starts...)) + p.For + turns + stopGrace).Round(time.Second)
}

// extension is the time that a program needs to recover from any fault.
func (n planner) extension() time.Duration {
	return (min(n.profile.ttl(), time.Minute) * 5 / 2).Round(time.Second)
}
