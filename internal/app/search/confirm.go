package search

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// has reports whether the search has a finding with a cause.
func (s *state) has(cause causes.ID) bool {
	return slices.ContainsFunc(s.findings, func(f *finding.Finding) bool { return f.Cause() == cause })
}

func isRace(f *finding.Finding) bool { return causes.Lookup(f.Kind()).NeedsOnlyDelay }

// hasRace reports whether the search has found a bug that needs nothing but a delay.
func (s *state) hasRace() bool { return slices.ContainsFunc(s.findings, isRace) }

// covers reports whether a finding's cause is known, or the finding is likely to be a known bug seen less clearly.
func (s *state) covers(entry judge.Finding) bool {
	return slices.ContainsFunc(s.findings, func(known *finding.Finding) bool {
		return string(known.Cause()) == entry.Cause || s.obscures(known, entry)
	})
}

// obscures reports whether a finding may be a duplicate of a known finding. A race shows under most faults, because
// most faults also delay a worker.
func (s *state) obscures(known *finding.Finding, entry judge.Finding) bool {
	cause, kind := causes.ID(entry.Cause), causes.ID(entry.Kind)
	if s.isAcceptedByKind(known) { // the baseline does not tell causes apart
		return kind == known.Kind() || (isUndetermined(kind) && isRace(known))
	}
	return (isUndetermined(cause) && kind == known.Kind()) || (causes.Lookup(cause).IsVague && isRace(known))
}

// isUndetermined reports whether a cause only says that no rule has explained the run.
func isUndetermined(cause causes.ID) bool { return cause == causes.Race || cause == causes.Interrupted }

// counts reports whether a finding is severe enough to fail the test.
func (s *state) counts(f *finding.Finding) bool { return s.Fenced || f.IsBug() }

// fails reports whether a finding counts, and no baseline accepts it.
func (s *state) fails(f *finding.Finding) bool { return s.counts(f) && s.acceptedKind(f) == "" }

func (s *state) hasFailed() bool { return slices.ContainsFunc(s.findings, s.fails) }

// isOver reports whether the search has the one finding that the user has asked for.
func (s *state) isOver() bool { return s.First && s.hasFailed() }

// attempt is a cause under a kind of plan.
type attempt struct {
	cause    causes.ID
	scenario string
	ordered  bool
	// firstOfTwo is the first fault of a plan with two.
	firstOfTwo plan.Kind
}

// maxAttempts bounds the confirmations of each attempt.
const maxAttempts = 2

func attemptOf(f *finding.Finding) attempt {
	a := attempt{cause: f.Cause(), scenario: f.Plan.Scenario(), ordered: f.Plan.Ordered}
	if len(f.Plan.Faults) > 1 {
		a.firstOfTwo = f.Plan.Faults[0].Kind
	}
	return a
}

// consider tests and confirms the failure of a run, if it has one, and adds it unless its cause is known.
func (s *state) consider(o *outcome) (err error) {
	s.noteSuspicions(o)
	if o.diagnosis == nil {
		return nil
	}
	if o.isLimit() || !s.covers(o.finding().Entry()) { // each run that a limit excuses may hide a bug
		if o, err = s.test(o, Job{Plan: o.plan}); err != nil {
			return err
		}
	}
	return s.report(o.finding())
}

// report confirms a finding and adds it, unless its cause is known.
func (s *state) report(f *finding.Finding) error {
	if !slices.Contains(s.coverage.Unreported, f.Entry()) {
		s.coverage.Unreported = append(s.coverage.Unreported, f.Entry())
	}
	if s.covers(f.Entry()) || s.attempts[attemptOf(f)] == maxAttempts || s.postpone(f) {
		return nil
	}
	s.attempts[attemptOf(f)]++
	confirmed, err := s.confirm(f)
	if confirmed != nil && !s.covers(confirmed.Entry()) {
		s.add(confirmed)
	}
	return err
}

// add adds a finding, in place of the findings that only show the same bug without a cause.
func (s *state) add(f *finding.Finding) {
	f.Run.Repeat = s.Replay(&f.Plan)
	s.findings = slices.DeleteFunc(s.findings, func(known *finding.Finding) bool {
		mayBeSameBug := known.Kind() == f.Kind() || (isRace(known) && isRace(f))
		return isUndetermined(known.Cause()) && mayBeSameBug && s.acceptedKind(known) == ""
	})
	s.findings = append(s.findings, f)
	if s.Found != nil && s.fails(f) {
		s.Found(f)
	}
}

// confirm repeats a failure without shortcuts. It returns nil if the failure does not occur again.
// The failure is shrunk first, and gets source lines. A limit that fails nothing and is not shown in full is
// returned as it is.
func (s *state) confirm(f *finding.Finding) (*finding.Finding, error) {
	if !s.counts(f) && !s.Limits {
		return f, nil
	}
	smallest, err := s.shrink(f)
	if err != nil {
		return s.unconfirmed(f), err
	}
	var jobs []Job
	if smallest.String() != f.Plan.String() {
		jobs = append(jobs, Job{Plan: smallest, Fresh: true, Locate: true})
	}
	jobs = append(jobs, Job{Plan: f.Plan, Fresh: true, Locate: true})
	// Looking for source lines may itself change the order of threads.
	jobs = append(jobs, Job{Plan: f.Plan, Fresh: true})
	for _, j := range jobs {
		confirmed, o, err := s.runForReport(j, f)
		if err != nil {
			return s.unconfirmed(f), err
		}
		if confirmed == nil {
			continue
		}
		if ok, err := s.checkIsSteady(confirmed, o); !ok && s.ctx.Err() == nil {
			return nil, err
		}
		return confirmed, nil
	}
	if err := s.verifyShortcuts(f.Plan); err != nil {
		return nil, err
	}
	if s.counts(f) {
		s.unproven = because(FlakyFailure, s.Replay(&f.Plan))
	} else {
		s.omit(UnconfirmedLimit, s.Replay(&f.Plan))
	}
	return nil, nil
}

// unconfirmed returns a finding whose confirmation the user has interrupted, and otherwise nil.
func (s *state) unconfirmed(f *finding.Finding) *finding.Finding {
	if s.ctx.Err() == nil {
		return nil
	}
	f.Run.Checks[0].Violations[0].Summary += " The search was interrupted before a fresh start could confirm this."
	return f
}

// runForReport runs a job, and returns its finding as a report shows it, or nil. A replay of the plan makes the
// same runs. tested, if not nil, is a finding whose cause needs no further experiment, unless that is a reversal.
func (s *state) runForReport(j Job, tested *finding.Finding) (*finding.Finding, *outcome, error) {
	o, err := s.observe(j)
	if err != nil {
		return nil, nil, err
	}
	s.noteSuspicions(o)
	isTested := tested != nil && tested.Experiment.IsZero() && o.cause() == tested.Cause()
	if !isTested || o.diagnosis.Experiment.Reverses() {
		if o, err = s.test(o, j); err != nil {
			return nil, nil, err
		}
	}
	f := o.finding()
	if err := s.excuseByRefusal(f, o); err != nil {
		return nil, nil, err
	}
	if f != nil && (j.Locate || s.counts(f)) {
		f.Illustrate(o.facts)
	}
	return f, o, nil
}

// checkIsSteady reports whether the check's failure is caused by the plan: the check must fail again with
// this plan, and then still pass with the control plan. Otherwise the check is flaky, or data is left over
// from other runs.
func (s *state) checkIsSteady(f *finding.Finding, o *outcome) (bool, error) {
	checkHasFailed := o.IsBroken() && !o.PrintedTwice()
	if !checkHasFailed || !s.counts(f) {
		return true, nil
	}
	again, err := s.observe(Job{Plan: f.Plan, Experiment: f.Experiment})
	if err != nil {
		return false, err
	}
	if holds(again) {
		if err = s.verifyShortcuts(f.Plan); err == nil {
			s.unproven = because(FlakyCheck, s.Replay(&f.Plan))
		}
		return false, err
	}
	if s.control == nil {
		return true, nil
	}
	control, err := s.observe(Job{Plan: *s.control})
	if err == nil && control.IsBroken() {
		s.unproven = because(LeftoverData, format.OneLine(control.Broken))
		return false, errStop
	}
	return err == nil, err
}
