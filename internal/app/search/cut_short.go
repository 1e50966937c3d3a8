package search

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/format"
)

// excuseByStop applies [confirmer.tryLongerRun] to a finding without a cause.
func (c *confirmer) excuseByStop(f *finding.Finding, o *outcome) error {
	isUnexplained := f != nil && isUndetermined(f.Cause())
	checkHasFailed := c.program.planner.hasCheck && !o.PrintedTwice()
	if !isUnexplained || !checkHasFailed {
		return nil
	}
	return c.tryLongerRun(o)
}

// tryLongerRun ends the search without a verdict if the check has failed only because holdfast has stopped a worker
// in its critical section. A longer run proves that.
func (c *confirmer) tryLongerRun(o *outcome) error {
	h := o.facts.CutShort()
	longer := o.plan
	longer.Stop = min(o.plan.Stop+longestStop, fittingLength(o.Trace)).Truncate(time.Second)
	if h == nil || longer.Stop <= o.plan.Stop {
		return nil
	}
	finished, err := c.executor.experiment(Job{Plan: longer, Experiment: o.Experiment, Exact: true})
	if err != nil || finished.provesNothing() || !holds(finished) {
		return err
	}
	c.executor.setProblem(o, because(HolderStopped, o.Name(h.Worker), h.Key, format.Seconds(longer.Stop)))
	return errStop
}
