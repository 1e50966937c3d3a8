package app

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/orders"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/text"
)

// DefaultOrders is the usual limit of the runs that search the orders of requests.
const DefaultOrders = 60

// orderRuns runs plans with an order, up to a limit.
type orderRuns struct {
	*search
	used, limit int
	// found is true once an order has shown a finding that counts. Most others would repeat it.
	found bool
	err   error
}

// run returns nil if the search of orders is over.
func (o *orderRuns) run(p Plan, order orders.Order) *Trace {
	if o.err != nil || o.found || o.used >= o.limit || len(order) > orders.MaxLength {
		return nil
	}
	if o.outOfTime() {
		o.err = errStop
		return nil
	}
	o.announce(o.limit - o.used)
	o.used++
	p.Order = order
	run, trace, err := o.observe(o.task(p))
	if err == nil {
		o.found = run.Checks[0].Kind != "" && o.counts(&Finding{Run: run})
		err = o.consider(run, p)
	}
	if err == nil && o.First && slices.ContainsFunc(o.findings, o.fails) {
		err = errStop
	}
	if err != nil || o.found {
		o.err = err
		return nil
	}
	return trace
}

// reverse tries the orders of conflicting requests that follow from some runs, with the plan of each.
func (o *orderRuns) reverse(roots []orders.Run, plans []Plan, window time.Duration) (complete bool) {
	return orders.Reverse(roots, window, func(root int, order orders.Order) ([]orders.Turn, bool) {
		t := o.run(plans[root], order)
		if t == nil {
			return nil, false
		}
		return examine(t, &o.profile).turns(), true
	})
}

// orderedPlan returns a plan whose order is still open.
func (s *search) orderedPlan(starts []time.Duration) Plan {
	p := Plan{Starts: starts}
	p.Fault = Reorder
	p.Stop = s.planner.end(p)
	if !s.profile.Endless {
		p.Stop *= 2
	}
	return p
}

// orderLimit is 0 if this search leaves the orders out.
func (s *search) orderLimit() int {
	if s.Workers == 1 || s.Shard > 1 {
		return 0
	}
	return max(cmp.Or(s.Orders, DefaultOrders), 0)
}

// searchOrders runs the orders of requests without a fault.
func (s *search) searchOrders() error {
	limit := s.orderLimit()
	switch {
	case s.Orders < 0:
		s.omit("the orders of requests: their search is turned off")
		return nil
	case limit == 0:
		return nil
	case slices.ContainsFunc(races, s.has):
		s.coverage.Orders = &judge.Orders{Gap: "a race is known"}
		return nil
	}
	reversals := limit / 4
	o, plan := &orderRuns{search: s, limit: limit - reversals}, s.orderedPlan(staggered(s.Workers, 0, 0))
	var result orders.Result
	first := o.run(plan, nil)
	if first != nil {
		result = orders.Predict(first.Record, func(order orders.Order) *orders.Record {
			return cmp.Or(o.run(plan, order), &Trace{}).Record
		})
	}
	coverage := &judge.Orders{All: result.Orders, Gap: result.Gap}
	if first != nil && result.Orders == 0 {
		o.limit = o.used + reversals
		root := orders.Run{Turns: examine(first, &s.profile).turns()}
		coverage.Conflicts = o.reverse([]orders.Run{root}, []Plan{plan}, min(s.profile.ttl()/2, maxDelay))
	}
	if o.found {
		coverage.Gap = "one shows a known finding"
	}
	coverage.Runs, s.coverage.Orders = o.used, coverage
	return o.err
}

// searchExpiries holds a worker at each request of its critical section until a second one has
// the lock, and then tries the orders of the two.
func (s *search) searchExpiries() error {
	if !s.Fenced || s.orderLimit() == 0 || len(s.profile.Locks) == 0 || s.has("paused-holder") {
		return nil
	}
	o := &orderRuns{search: s, limit: s.orderLimit()}
	var roots []orders.Run
	var plans []Plan
	for _, p := range s.expiryPlans() {
		if t := o.run(p, p.Order); t != nil {
			roots = append(roots, orders.Run{Root: len(plans), Order: p.Order, Turns: examine(t, &s.profile).turns(), Fixed: len(p.Order), Overlapping: true})
			plans = append(plans, p)
		}
	}
	complete := o.reverse(roots, plans, min(s.profile.ttl(), maxDelay)) && o.used < o.limit
	s.coverage.Expiries = o.used
	if !complete && !o.found && o.err == nil {
		s.omit(fmt.Sprintf("further orders of the old and the new holder after a lease has ended: --orders allows %s", text.Count(o.limit, "run")))
	}
	return o.err
}

// expiryPlans returns the plans in which a second worker takes over from the first.
func (s *search) expiryPlans() (plans []Plan) {
	v, seen, turn := examine(s.alone, &s.profile), map[string]bool{}, -1
	var acquired int // the turns up to the first lock
	for i, e := range v.Events {
		if e.Request == 0 || e.At < 0 || isNoScript(&e) {
			continue
		}
		turn++
		h := point{evidence: v, event: i}.hold()
		if h == nil {
			continue
		}
		acquired = cmp.Or(acquired, turn+1)
		if h.acquire == i || h.end == i || seen[v.class(i)] || v.isBrokers(i) {
			continue
		}
		seen[v.class(i)] = true
		arrival := e.At + time.Duration(turn)*replyTime + cmp.Or(h.ttl, s.profile.ttl())*21/20
		p := s.orderedPlan(staggered(min(s.Workers, max(2, s.profile.Needed)), arrival, s.profile.Duration))
		p.Order = orders.Order{}.Then(1, turn).Then(2, acquired)
		if arrival < p.Stop/2 && p.Stop <= maxTime {
			plans = append(plans, p)
		} else {
			s.omit("the orders of the old and the new holder after a lease has ended: the run is too short for that, so set a longer --for")
		}
	}
	return plans
}

// turns describes the requests that the scheduler has ordered.
func (v evidence) turns() (turns []orders.Turn) {
	keys := map[int][]string{}
	for _, a := range v.Accesses {
		keys[a.Event] = append(keys[a.Event], onServer(a.Server, a.Key))
	}
	uncommitted, seen := map[int][]string{}, map[string]bool{}
	for _, i := range v.Turns {
		e := &v.Events[i]
		if e.At > v.Plan.Stop/2 {
			break
		}
		t := orders.Turn{Worker: e.Worker, At: e.At, Site: orders.HashOf(e.Line, e.site()), OnLock: v.requests[i] != "" || e.Locks}
		if id := fmt.Sprint(e.Worker, t.Site); seen[id] && !t.OnLock { // a loop's first round differs from the others
			t.Site++
		} else {
			seen[id] = true
		}
		t.Writes = (e.works() || e.Locks) && !slices.Contains(v.refused, i)
		switch {
		case v.isBrokers(i):
		case e.Kind == wire.Redis:
			t.Data = keys[i]
		case e.Kind == File:
			t.Data = []string{e.Text[strings.LastIndex(e.Text, " ")+1:]}
		case e.Commits: // the writes of a transaction show when it commits
			t.Data, t.Writes = slices.Concat(e.Tables, uncommitted[e.Worker]), true
			delete(uncommitted, e.Worker)
		case len(e.Tables) > 0:
			t.Data = e.Tables
			if t.Writes {
				uncommitted[e.Worker] = append(uncommitted[e.Worker], e.Tables...)
			}
		case t.Writes || e.Kind == wire.HTTP:
			t.Data = []string{string(e.Kind)}
		}
		for _, h := range v.heldAt(v.Trace, i) {
			if h.acquire != i {
				t.Held = append(t.Held, h.key)
			}
		}
		turns = append(turns, t)
	}
	return turns
}
