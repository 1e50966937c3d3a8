package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// requestsInHold is the phase that sends all requests to one replica, one after the other, while the first holds its
// lock. The second may damage a lock object that they share, and the third then gets in. A slow call cannot show that
// if the requests also share a connection, because all their replies wait behind the slow one.
type requestsInHold struct {
	*program
	lab lab
}

func (r requestsInHold) next() (result, error) {
	if r.Shard > 1 {
		return result{}, nil
	}
	for _, p := range r.planner.plansInHold(r.points) {
		if _, err := r.lab.try(p); err != nil {
			return result{}, err
		}
	}
	return result{}, nil
}

// plansInHold returns a plan for the first hold of each request command that is long enough for the other requests.
func (n *planner) plansInHold(points []point) (plans []plan.Plan) {
	const (
		minWorkers = 3
		// minGap lets one request's release be answered before the next request asks for the lock.
		minGap = 2 * trace.ReplyTime
	)
	if n.workers < minWorkers || n.workload().entrances < 2 {
		return nil
	}
	hasPlan := map[int]bool{}
	for _, p := range points {
		command := p.plan.Command(0)
		if hasPlan[command] || !p.isInHandler() || !p.acquires() {
			continue
		}
		h := p.hold()
		gap := (h.To - h.From) / time.Duration(n.workers)
		if h.Ending != facts.Released || gap < minGap {
			continue
		}
		hasPlan[command] = true
		inHold := plan.Plan{Starts: plan.Staggered(n.workers, gap, gap), Shared: true}
		if n.profile.Commands > 1 {
			inHold.Commands = slices.Repeat([]int{command}, n.workers)
		}
		plans = append(plans, n.withStop(inHold))
	}
	return plans
}
