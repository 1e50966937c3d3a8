package app

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// maxRecoveryRuns bounds the runs with a second fault in code that only a fault reaches.
	maxRecoveryRuns = 30
	// maxPairRuns bounds the other runs with two faults, unless the search has a deadline.
	maxPairRuns = 300
)

// secondFaults collects the plans that add a fault to a run with one.
type secondFaults struct {
	planner *planner
	// fenced is true if a lease's end is worth a run, and anywhere if all requests get second faults.
	fenced, anywhere bool
	// known has the requests of the runs without faults, with and without their lines.
	known map[string]bool
	// seen has the kinds of plan that have been collected.
	seen map[string]bool
	// recovery has the plans for requests that are not known, and pairs the others.
	recovery, pairs []Plan
}

func (c *secondFaults) learn(calm *Trace) {
	for _, e := range calm.Events {
		if e.Request > 0 {
			c.known[e.site()], c.known[e.Line+" "+e.site()] = true, true
		}
	}
}

// collect adds the plans that follow from a run which has passed.
func (c *secondFaults) collect(v evidence) {
	if v.Struck < 0 || v.Plan.Shared || v.Plan.Earlier.Fault != NoFault || !v.Plan.Fault.hitsWorker() {
		return
	}
	first, retried := &v.Events[v.Struck], false
	for i := v.Struck + 1; i < len(v.Events); i++ {
		e := &v.Events[i]
		if e.Request == 0 || e.Worker > len(v.Plan.Starts) || isNoScript(e) || v.isBrokers(i) || !e.Write && !c.anywhere {
			continue
		}
		p, site := point{evidence: v, event: i}, e.Line+" "+e.site()
		isRetry := !retried && v.Plan.Fault == LoseReply && e.Worker == first.Worker && e.Text == first.Text
		retried = retried || isRetry
		switch {
		case e.Write && !c.known[site] && (v.requests[i] == "" || !c.known[e.site()]):
			c.add(&c.recovery, site, p, c.rounds())
		case e.Write && isRetry && c.fenced && v.requests[i] == "":
			c.add(&c.recovery, "retry "+site, p, []round{{PauseBefore, long}})
		}
		if c.anywhere && (e.works() || p.hold() != nil) {
			c.add(&c.pairs, fmt.Sprint(v.Plan.Fault, v.Plan.For > v.profile.ttl(), first.site(), e.Worker == first.Worker, v.class(i)), p, c.rounds())
		}
	}
}

// rounds returns the second faults.
func (c *secondFaults) rounds() []round {
	all := []round{{Crash, long}, {LoseReply, long}, {PauseBefore, short}}
	if c.fenced {
		all = append(all, round{PauseBefore, long})
	}
	return all
}

func (c *secondFaults) add(to *[]Plan, kind string, p point, rounds []round) {
	for _, r := range rounds {
		plan, ok := c.planner.secondPlan(r, p)
		// A plan with a worker to spare can show more than one in which all have started.
		hasNewcomer := ok && slices.Max(plan.Starts) > p.Events[p.event].At-p.lead()
		if ok && !c.seen[fmt.Sprint(kind, r, true)] && !c.seen[fmt.Sprint(kind, r, hasNewcomer)] && !c.seen[plan.String()] {
			c.seen[fmt.Sprint(kind, r, hasNewcomer)], c.seen[plan.String()] = true, true
			*to = append(*to, plan)
		}
	}
}

// secondPlan adds a fault to the plan of a point. The workers that have not started by then come
// when that matters. It returns false if nobody would be left to recover.
func (n planner) secondPlan(r round, p point) (plan Plan, ok bool) {
	e := &p.Events[p.event]
	plan = Plan{Commands: p.Plan.Commands, Earlier: p.Plan.Injection, Injection: Injection{Fault: r.fault, Worker: e.Worker, Request: e.Request}}
	if r.fault.delays() {
		plan.For = p.delay(r.length)
	}
	if r.fault.delays() && (plan.For <= 0 || r.length == long && p.hold() == nil) || r.fault == LoseReply && e.Kind == File {
		return plan, false
	}
	if n.profile.Endless {
		plan.Starts, plan.Stop = p.Plan.Starts, p.Plan.Stop
		return plan, n.workers > 2 && e.At+n.extension() < plan.Stop
	}
	started := 0
	for started < len(p.Plan.Starts) && p.Plan.Starts[started] <= e.At {
		started++
	}
	arrival := max(e.At+replyTime-p.lead(), p.Plan.Starts[started-1])
	if r.length == long {
		arrival = e.At + n.profile.ttl()*21/20
	}
	plan.Starts = slices.Concat(p.Plan.Starts[:started], staggered(n.workers-started+1, arrival, 10*time.Millisecond)[1:])
	plan.Stop = n.end(plan)
	return plan, (started < n.workers || r.fault.delays()) && plan.Stop <= maxTime
}

// injectSecondFaults runs the plans with two faults.
func (s *search) injectSecondFaults() error {
	plans := s.second.recovery
	if n := len(plans) - maxRecoveryRuns; n > 0 && !s.second.anywhere {
		s.omit(fmt.Sprintf("%d further faults in code that only a fault reaches: --faults 2 tries them", n))
		plans = plans[:maxRecoveryRuns]
	}
	return s.runPlans(plans)
}

// huntPairs tries any two faults. That claims nothing, so a pass does not need it to end.
func (s *search) huntPairs() error {
	plans := s.second.pairs
	// Few programs behave differently after a delay.
	rank := func(p Plan) int {
		return slices.Index([]Fault{Terminate, LoseRequest, LoseReply, Crash}, p.Earlier.Fault)
	}
	slices.SortStableFunc(plans, func(a, b Plan) int { return cmp.Compare(rank(b), rank(a)) })
	if s.Deadline.IsZero() {
		plans = plans[:min(len(plans), maxPairRuns)]
	}
	err := s.runPlans(plans)
	s.abandoned = s.ctx.Err() != nil
	return err
}
