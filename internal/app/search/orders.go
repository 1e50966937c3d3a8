package search

import (
	"cmp"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/orders"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/text"
)

// orderRuns runs plans with an order, up to a limit.
type orderRuns struct {
	*state
	used, limit int
	// found is true once an order has shown a finding that counts. Most other orders would repeat it.
	found bool
	err   error
}

// run returns nil if the search of orders is over.
func (r *orderRuns) run(p plan.Plan, order orders.Order) *outcome {
	if r.err != nil || r.found || r.used >= r.limit || len(order) > orders.MaxLength {
		return nil
	}
	if r.outOfTime() {
		r.err = errStop
		return nil
	}
	r.announce(r.limit - r.used)
	r.used++
	p.Order = order
	o, err := r.observe(Job{Plan: p})
	if err == nil {
		f := o.finding()
		r.found = f != nil && r.counts(f)
		err = r.consider(o)
	}
	if err == nil && r.isOver() {
		err = errStop
	}
	r.err = err
	if err != nil || r.found {
		return nil
	}
	return o
}

// reverse tries other orders of the conflicting requests in the runs roots. plans has each root's plan.
func (r *orderRuns) reverse(roots []orders.Run, plans []plan.Plan, window time.Duration) (complete bool) {
	return orders.Reverse(roots, min(window, plan.MaxDelay), func(root int, order orders.Order) ([]orders.Turn, bool) {
		o := r.run(plans[root], order)
		if o == nil {
			return nil, false
		}
		return turnsOf(o.facts.InRedis()), true
	})
}

// orderedPlan returns an ordered plan whose Order the caller has yet to set.
func (n *planner) orderedPlan(starts []time.Duration) plan.Plan {
	return n.withStop(plan.Plan{Starts: starts, Ordered: true, Directories: n.usesDirectories})
}

// orderLimit is 0 if this search leaves the orders out.
func (s *state) orderLimit() int {
	if s.Workers == 1 {
		return 0
	}
	return max(cmp.Or(s.Orders, options.DefaultOrders), 0)
}

// searchOrders runs the orders of requests without a fault.
func (s *state) searchOrders() error {
	limit := s.orderLimit()
	switch {
	case s.Orders < 0:
		s.omit(OrdersOff)
		return nil
	case limit == 0, s.Shard > 1: // each predicted order follows from the runs before it, so shards cannot divide them
		return nil
	case s.hasRace():
		s.coverage.Orders = &judge.Orders{Gap: "a race is known"}
		return nil
	}
	reversals := limit / 4
	r := &orderRuns{state: s, limit: limit - reversals}
	together := s.planner.orderedPlan(startTogether(s.Workers))
	coverage := &judge.Orders{}
	if first := r.run(together, nil); first != nil {
		predicted := orders.Predict(first.Record, func(order orders.Order) *orders.Record {
			if o := r.run(together, order); o != nil {
				return o.Record
			}
			return nil
		})
		coverage.All, coverage.Gap = predicted.Orders, predicted.Gap
		if predicted.Orders == 0 {
			r.limit = r.used + reversals
			root := orders.Run{Turns: turnsOf(first.facts.InRedis())}
			coverage.Conflicts = r.reverse([]orders.Run{root}, []plan.Plan{together}, s.profile.Lease()/2)
		}
	}
	if r.found {
		coverage.Gap = "one shows a known finding"
	}
	coverage.Runs = r.used
	s.coverage.Orders = coverage
	return r.err
}

// searchExpiries holds a worker at each request of its critical section until a second worker has
// the lock, and then tries the orders of the two.
func (s *state) searchExpiries() error {
	if !s.Fenced || s.orderLimit() == 0 || len(s.profile.Locks) == 0 || s.has(causes.PausedHolder) {
		return nil
	}
	r := &orderRuns{state: s, limit: s.orderLimit()}
	var roots []orders.Run
	var plans []plan.Plan
	for _, p := range s.shard(s.expiryPlans()) {
		if o := r.run(p, p.Order); o != nil {
			roots = append(roots, orders.Run{
				Root: len(plans), Order: p.Order, Turns: turnsOf(o.facts.InRedis()),
				Fixed: len(p.Order), Overlapping: true,
			})
			plans = append(plans, p)
		}
	}
	complete := r.reverse(roots, plans, s.profile.Lease()) && r.used < r.limit
	s.coverage.Expiries = r.used
	if !complete && !r.found && r.err == nil {
		s.omit(MoreExpiryOrders, text.Count(r.limit, "run"))
	}
	return r.err
}

// expiryPlans returns the plans in which a second worker takes over from the first.
func (s *state) expiryPlans() (plans []plan.Plan) {
	run := point{Facts: s.examine(s.alone), plan: s.alone.plan}
	seen := map[class]bool{}
	turn := -1
	turnsToLock := 0
	for i := range run.Events {
		p := run.at(i)
		if !isTurn(p.request()) {
			continue
		}
		turn++
		h := p.hold()
		if h == nil {
			continue
		}
		turnsToLock = cmp.Or(turnsToLock, turn+1)
		if h.Acquire == i || h.End == i || seen[p.class()] || run.IsBrokerTraffic(i) {
			continue
		}
		seen[p.class()] = true
		arrival := p.request().At + time.Duration(turn)*trace.ReplyTime + afterLease(p.lease())
		takeover := s.planner.orderedPlan(plan.Staggered(s.planner.takeoverWorkers(), arrival, s.profile.Duration))
		takeover.Order = orders.Order{}.Then(1, turn).Then(2, turnsToLock)
		if arrival < takeover.Stop/2 && takeover.Stop <= plan.MaxTime {
			plans = append(plans, takeover)
		} else {
			s.omit(NoExpiryOrders)
		}
	}
	return plans
}
