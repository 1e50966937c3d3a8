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
		hasSpareWorker := len(p.Starts) > max(profile.Needed, 1) && !mayNeedEveryCommand
		if smaller, ok := p.Without(worker, profile.Commands); ok && hasSpareWorker && !recovers {
			p, err = c.prefer(smaller, p, f)
		}
	}
	if err == nil && profile.Needed == 0 { // an invariant that demands work may fail for the lack of a rival
		p, err = c.dropReplicas(p, f)
	}
	segments := p.Order.Segments()
	for i := len(segments) - 1; i >= max(len(segments)-maxSegments, 0) && err == nil; i-- {
		smaller := p
		smaller.Order = slices.Concat(p.Order[:segments[i].From], p.Order[segments[i].To:])
		p, err = c.prefer(smaller, p, f)
	}
	return p, err
}

// dropReplicas returns a plan with as few replicas of each program that it names as a finding needs.
func (c *confirmer) dropReplicas(p plan.Plan, f *finding.Finding) (_ plan.Plan, err error) {
	for i := range p.Programs {
		for smaller, ok := p.WithoutReplica(i); ok; smaller, ok = p.WithoutReplica(i) {
			if p, err = c.prefer(smaller, p, f); err != nil {
				return p, err
			}
			if p.Workers() > smaller.Workers() {
				break
			}
		}
	}
	return p, nil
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
	isSame := o.diagnosis != nil && c.found.standsFor(f, o.finding().Entry())
	if isSame || namesCause || showsOtherBug {
		return smaller, nil
	}
	return current, nil
}
