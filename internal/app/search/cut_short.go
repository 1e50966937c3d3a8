package search

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/format"
)

// excuseByStop applies [confirmer.tryLongerRun] to a finding without a cause.
func (c *confirmer) excuseByStop(f *finding.Finding, o *outcome) error {
	checkHasFailed := c.program.planner.hasCheck && !o.PrintedTwice()
	if !isUndetermined(f.Cause()) || !checkHasFailed {
		return nil
	}
	return c.tryLongerRun(o)
}

// tryLongerRun ends the search without a verdict if the check may have failed only because holdfast has stopped a
// worker in its critical section. The failure stands if it recurs in a run that leaves the worker enough time.
func (c *confirmer) tryLongerRun(o *outcome) error {
	h := o.facts.CutShort()
	if h == nil {
		return nil
	}
	ample, fitting := o.plan.Stop+longestStop, fittingLength(o.Trace).Truncate(time.Second)
	longer := o.plan
	longer.Stop = max(o.plan.Stop, min(ample, fitting))
	second, err := c.executor.experiment(Job{Plan: longer, Experiment: o.Experiment, Exact: true})
	if err != nil {
		return err
	}
	evidence := "no run could show whether it passes once that work has finished"
	switch {
	case second.provesNothing():
	case holds(second):
		evidence = "it passes in a run of " + format.Seconds(longer.Stop)
	case longer.Stop == ample || second.facts.CutShort() == nil:
		return nil
	}
	c.executor.setProblem(o, because(HolderStopped, o.Name(h.Worker), h.Key, evidence))
	return errStop
}
