package search

import (
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// commitPauses returns a pause before each commit of a change. A rival may then commit later work first.
func (n *planner) commitPauses(points []point) (plans []plan.Plan) {
	for _, p := range points {
		switch {
		case !p.holdsBackChange():
		case p.commits():
			plans = append(plans, n.inRounds([]round{{plan.PauseBefore, short}}, []point{p})...)
		default:
			plans = append(plans, n.inRounds([]round{{plan.PauseAfter, short}}, []point{p})...)
		}
	}
	return plans
}

// holdsBackChange reports whether the request is, or directly precedes, the commit of a transaction with a write.
func (p point) holdsBackChange() bool {
	last := p
	if p.precedesCommit() {
		last, _ = p.nextRequest()
	}
	if !last.commits() {
		return false
	}
	for q := range last.earlierRequests {
		if e := q.request(); e.Connection == last.request().Connection && (e.Works() || !e.InTransaction) {
			return e.InTransaction
		}
	}
	return false
}

func (p point) commits() bool { return p.request().Does(trace.Commit) }

// precedesCommit reports whether the worker's next request is a commit that follows at once.
func (p point) precedesCommit() bool {
	next, ok := p.nextRequest()
	return ok && next.commits() && next.followsReply()
}
