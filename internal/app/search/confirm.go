package search

import (
	"cmp"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/format"
)

// confirmer turns a failing run into a finding: it tests the cause, shrinks the plan, and repeats the run.
type confirmer struct{ *executor }

// consider tests and confirms the failure of a run, if it has one, and adds it unless its cause is known.
func (c *confirmer) consider(o *outcome) (err error) {
	c.notePossibleLocks(o)
	if o.diagnosis == nil {
		c.noteUndecided(o)
		return nil
	}
	if c.doubts(o) {
		return nil
	}
	if o.isLimit() || !c.found.covers(o.finding().Entry()) { // each run that a limit excuses may hide a bug
		if o, err = c.test(o, Job{Plan: o.plan, Exact: !c.found.covers(o.finding().Entry())}); err != nil {
			return err
		}
	}
	return c.report(o.finding())
}

// doubts reports whether a correct program may fail in the same way as a run. That rules out a pass.
func (c *confirmer) doubts(o *outcome) bool {
	why := cmp.Or(c.whyMayRecover(o), c.whyMayBeLease(o))
	if why.isSet() {
		c.evidence.add(result{doubt: why.shownBy(o)})
	}
	return why.isSet()
}

// whyMayBeLease returns a reason if a race without any known lock has needed a delay that would end the lease of an
// unrecognized one. A real race also shows with the shorter delays of other runs.
func (c *confirmer) whyMayBeLease(o *outcome) reason {
	fault, lease := o.LastFault(), c.program.profile.ShortestTime
	isUnlockedRace := (o.cause() == causes.Race || o.cause() == causes.NoCommonLock) && len(o.facts.Holds) == 0
	if !isUnlockedRace || lease == 0 || fault.For < lease || c.program.Fenced {
		return reason{}
	}
	return because(PossibleLease, format.Seconds(fault.For), format.Seconds(lease), c.program.Replay(&o.plan))
}

// report confirms a finding and adds it, unless its cause is known.
func (c *confirmer) report(f *finding.Finding) error {
	isUnprovenLimit := c.evidence.limits.causes[f.Cause()].isSet() && !c.found.counts(f)
	isJudgedAlready := c.program.onlyCompares && !breaksInvariant(f)
	if isUnprovenLimit || isJudgedAlready || c.program.excuses(f) || !c.found.admit(f) {
		return nil
	}
	confirmed, err := c.confirm(f)
	if confirmed != nil && !c.found.covers(confirmed.Entry()) && !c.program.excuses(confirmed) {
		c.add(confirmed)
	}
	return err
}

func (c *confirmer) add(f *finding.Finding) {
	f.Run.Repeat = c.program.Replay(&f.Plan)
	c.found.add(f)
	if c.program.Found != nil && c.found.fails(f) {
		c.program.Found(f)
	}
}

// confirm repeats a failure without shortcuts. It returns nil if the failure does not occur again.
// The failure is shrunk first, and gets source lines. A limit that fails nothing and is not shown in full is
// returned as it is.
func (c *confirmer) confirm(f *finding.Finding) (*finding.Finding, error) {
	if !c.found.counts(f) && !c.program.Limits {
		return f, nil
	}
	smallest, err := c.shrink(f)
	if err != nil {
		return c.unconfirmed(f), err
	}
	var jobs []Job
	if smallest.String() != f.Plan.String() {
		jobs = append(jobs, Job{Plan: smallest, Fresh: true, Locate: true})
	}
	jobs = append(jobs, Job{Plan: f.Plan, Fresh: true, Locate: true})
	// Looking for source lines may itself change the order of threads.
	jobs = append(jobs, Job{Plan: f.Plan, Fresh: true})
	for _, j := range jobs {
		confirmed, o, err := c.runForReport(j, f)
		if err != nil {
			return c.unconfirmed(f), err
		}
		if confirmed == nil {
			continue
		}
		if ok, err := c.checkIsSteady(confirmed, o); !ok && !c.budget.isInterrupted() {
			return nil, err
		}
		return confirmed, nil
	}
	if err := c.executor.verifyShortcuts(f.Plan); err != nil {
		return nil, err
	}
	if c.found.counts(f) {
		c.evidence.flaky = because(FlakyFailure, c.program.Replay(&f.Plan))
	} else {
		c.evidence.omit(UnconfirmedLimit, c.program.Replay(&f.Plan))
	}
	return nil, nil
}

// unconfirmed returns a finding whose confirmation the user has interrupted, and otherwise nil.
func (c *confirmer) unconfirmed(f *finding.Finding) *finding.Finding {
	if !c.budget.isInterrupted() {
		return nil
	}
	f.Run.Checks[0].Violations[0].Summary += " The search was interrupted before a fresh start could confirm this."
	return f
}

// runForReport runs a job, and returns its finding as a report shows it, or nil. A replay of the plan makes the same
// runs. tested may be an earlier finding whose cause has been tested already. If this run has the same cause, its
// experiment is not repeated, unless that experiment is a reversal.
func (c *confirmer) runForReport(j Job, tested *finding.Finding) (*finding.Finding, *outcome, error) {
	o, err := c.executor.observe(j)
	if err != nil {
		return nil, nil, err
	}
	c.notePossibleLocks(o)
	c.noteUndecided(o)
	isTested := tested != nil && tested.Experiment.IsZero() && o.cause() == tested.Cause()
	if !isTested || o.diagnosis.Experiment.Reverses() {
		if o, err = c.test(o, j); err != nil {
			return nil, nil, err
		}
	}
	f := o.finding()
	if f == nil || c.doubts(o) {
		return nil, o, nil
	}
	if err := c.excuseByRefusal(f, o); err != nil {
		return nil, nil, err
	}
	if err := c.excuseByStop(f, o); err != nil {
		return nil, nil, err
	}
	f.Run.Checks[0].Violations[0].Summary += adviseOnDefaultAnswer(o) + adviseOnReplicas(o, c.program.Programs)
	if j.Locate || c.found.counts(f) {
		f.Illustrate(o.facts)
	}
	return f, o, nil
}

// checkIsSteady reports whether the check's failure is caused by the plan: the check must fail again with
// this plan, and then still pass with the control plan. Otherwise the check is flaky, or data is left over
// from other runs.
func (c *confirmer) checkIsSteady(f *finding.Finding, o *outcome) (bool, error) {
	checkHasFailed := o.IsBroken() && !o.PrintedTwice()
	if !checkHasFailed || !c.found.counts(f) {
		return true, nil
	}
	again, err := c.executor.observe(Job{Plan: f.Plan, Experiment: f.Experiment, Exact: true})
	if err != nil {
		return false, err
	}
	if holds(again) {
		if err = c.executor.verifyShortcuts(f.Plan); err == nil {
			c.evidence.flaky = because(FlakyCheck, c.program.Replay(&f.Plan)).shownBy(o)
		}
		return false, err
	}
	if c.program.control == nil {
		return true, nil
	}
	control, err := c.executor.observe(Job{Plan: *c.program.control})
	if err == nil && control.IsBroken() {
		c.evidence.flaky = because(LeftoverData, format.OneLine(control.Broken)).shownBy(control)
		return false, errStop
	}
	return err == nil, err
}
