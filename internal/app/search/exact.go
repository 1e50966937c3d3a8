package search

import (
	"maps"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A fast-forwarded run is one that can happen, but a replay of its plan has other times and other numbers of requests.
// So it may only add to the evidence for a pass, or show a known finding again.

func (o *outcome) isFastForwarded() bool { return len(o.FastForwards) > 0 }

// needsExactRun reports whether a run is fast-forwarded, and has no verdict or a new finding.
func (x *executor) needsExactRun(o *outcome) bool {
	if !o.isFastForwarded() {
		return false
	}
	f := o.finding()
	return o.provesNothing() || (f != nil && !x.found.covers(f.Entry()))
}

// exactIfNeeded returns the run of a batch, or its exact repetition if the search would rely on its details.
func (d *driver) exactIfNeeded(o *outcome) (*outcome, error) {
	needsNumbers := func(phase observer) bool {
		second, ok := phase.(*secondFaults)
		return ok && o.isFastForwarded() && second.targetsShiftedRequest(o)
	}
	if d.executor.needsExactRun(o) || slices.ContainsFunc(d.observers, needsNumbers) {
		return d.executor.execute(Job{Plan: o.plan, Exact: true})
	}
	return o, nil
}

// targetsShiftedRequest reports whether a fast-forwarded run would add a plan whose second fault comes after a delay.
func (c *secondFaults) targetsShiftedRequest(o *outcome) bool {
	trial := *c
	trial.tried, trial.planned, trial.recovery, trial.pairs = maps.Clone(c.tried), maps.Clone(c.planned), nil, nil
	trial.observe(o)
	return slices.ContainsFunc(slices.Concat(trial.recovery, trial.pairs), func(p plan.Plan) bool {
		fault := p.Last()
		target := o.Find(func(e *trace.Event) bool { return e.Worker == fault.Worker && e.Request == fault.Request })
		return target >= 0 && slices.ContainsFunc(o.FastForwards, func(d trace.Delay) bool {
			return d.From < o.Events[target].At
		})
	})
}
