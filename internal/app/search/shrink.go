package search

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// shrink returns a finding's plan without the workers and the parts of an order that it does not need.
func (c *confirmer) shrink(f *finding.Finding) (p plan.Plan, err error) {
	const maxSegments = 8
	p, profile := f.Plan, c.program.profile
	mayNeedEveryCommand := profile.Commands > 1 && profile.Needed > 0
	for worker := len(p.Starts); worker >= 1 && err == nil; worker-- {
		// After a second fault, the last worker is there to recover.
		recovers := len(p.Faults) > 1 && !p.Last().Kind.Delays() && worker == len(p.Starts)
		hasSpareWorker := len(p.Starts) > max(profile.Needed, 1) && !mayNeedEveryCommand && p.Programs == nil
		if hasSpareWorker && !p.Hits(worker) && !recovers {
			p, err = c.prefer(p.Without(worker, profile.Commands), p, f)
		}
	}
	segments := p.Order.Segments()
	for i := len(segments) - 1; i >= max(len(segments)-maxSegments, 0) && err == nil; i-- {
		smaller := p
		smaller.Order = slices.Concat(p.Order[:segments[i].From], p.Order[segments[i].To:])
		p, err = c.prefer(smaller, p, f)
	}
	return p, err
}

// prefer returns the smaller of two plans if it still shows a finding, and otherwise the current plan.
func (c *confirmer) prefer(smaller, current plan.Plan, f *finding.Finding) (plan.Plan, error) {
	if c.budget.isSpent() {
		return current, nil
	}
	o, err := c.executor.experiment(Job{Plan: smaller, Experiment: f.Experiment, Exact: true})
	if err != nil {
		return current, err
	}
	c.evidence.addRun(o)
	// Fewer requests at one replica are easier to tell apart, and may show a cause.
	showsOtherBug := current.Shared && o.kind() != "" && o.finding().IsBug()
	namesCause := isUndetermined(f.Cause()) && o.kind() == f.Kind()
	if o.cause() == f.Cause() || namesCause || showsOtherBug {
		return smaller, nil
	}
	return current, nil
}
