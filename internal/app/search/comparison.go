package search

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/lists"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/format"
)

// Without an invariant, a search first judges only the locking. A second search then judges the same runs by the
// comparison with serial runs, and a difference that it confirms is a finding. Unlike with --serial, data that cannot
// be compared does not prevent a pass, which then reports that only the locking was judged.

// compareRuns makes that second search, and adds its findings, its evidence and its runs to a search that has ended.
// The error is nil or [ErrRestart].
func (d *driver) compareRuns(ctx context.Context, s Search, runner Runner) error {
	if hasEndedEarly := d.found.hasFailed() || d.budget.abandoned; hasEndedEarly || !d.mayCompare() {
		return nil
	}
	s = s.withSerialRuns()
	s.onlyCompares = true
	if s.Accepted != nil {
		s.singleFaults = newSingleFaults(d.program).all
	}
	second, _ := s.drive(ctx, runner, d.budget.tally)
	d.budget.tally, d.budget.abandoned = second.budget.tally, second.budget.abandoned
	if second.hasLostShortcut {
		return ErrRestart
	}
	isDamage := func(f *finding.Finding) bool { return f.IsBug() && breaksInvariant(f) }
	for _, f := range lists.Filter(second.found.list, isDamage) {
		if !d.found.hasEntry(f.Entry()) {
			d.confirmer.add(f)
		}
	}
	d.found.seen = lists.AppendNew(d.found.seen, second.found.seen...)
	d.weighComparison(second)
	return nil
}

// weighComparison adds the evidence of the second search. A difference that was seen, and neither confirmed nor
// explained, leaves the test without a verdict.
func (d *driver) weighComparison(second *driver) {
	e, more := d.evidence, second.evidence
	e.flaky, e.doubt = cmp.Or(e.flaky, more.flaky), cmp.Or(e.doubt, more.limits.firstDoubt())
	if len(second.found.seen) > 0 {
		e.problem = more.problem
	}
	if more.hasOmitted(BrokenByKnownBug) {
		e.omit(BrokenByKnownBug)
	}
	hasGap := more.problem != nil || cmp.Or(more.whyUnproven(), more.doubt).isSet()
	if hasGap || second.budget.abandoned || second.program.log.isFull() {
		return
	}
	d.program.model, e.coverage.Compared = second.program.model, more.coverage.Compared
	e.untested = slices.DeleteFunc(e.untested, func(r reason) bool { return r.code == NoInvariant })
}

// noteIgnoredRefusal rules out a pass if nothing has judged the data, and a worker that was refused the lock has made
// a write that holders make.
func (d *driver) noteIgnoredRefusal() {
	if !d.evidence.hasOmitted(NoInvariant) {
		return
	}
	for _, o := range d.program.together {
		f := facts.Examine(o.Trace, d.program.profile).Focused()
		if write := f.WriteDespiteRefusal(); write != nil {
			step := format.Shorten(write.Shown, format.RequestLength)
			d.evidence.add(result{doubt: because(IgnoredRefusal, step).shownBy(o)})
			return
		}
	}
}

// mayCompare reports whether the search has no invariant, and has runs that can be compared with serial runs.
func (d *driver) mayCompare() bool {
	p := d.program
	hasResults := p.alone != nil && p.alone.Observed && d.evidence.problem == nil && !p.isBlocked
	return hasResults && p.unchecked && !p.Serial && p.Workers > 1
}

// withSerialRuns returns a search of holdfast's own, which has serial runs as its invariant and reuses the runs so far.
func (s Search) withSerialRuns() Search {
	s.Serial, s.Limits, s.Broken = true, false, nil
	s.FailOn = "" // that search looks for damage, which an availability issue is not
	s.Deadline, s.Found, s.Planned, s.Listed = time.Time{}, nil, nil, nil
	s.log.rewind()
	return s
}

// comparisonPhases returns what follows the calibration of the second search.
func (d *driver) comparisonPhases() []row {
	switch p := d.program; {
	case p.Only != nil:
		return []row{{phase: phaseFunc(d.replay)}}
	case d.found.hasFailed():
		return nil
	case slices.ContainsFunc(d.found.list, (*finding.Finding).IsBug):
		return []row{{phase: untested(BrokenByKnownBug)}}
	default:
		return []row{
			{phase: stepwise(p.log.plainJobs(), d.judgeAgain), quota: uncounted},
			{phase: d.searchAcceptedFaults(p.singleFaults)},
		}
	}
}

// judgeAgain judges a run of the first search by the serial runs.
func (d *driver) judgeAgain(j Job) (result, error) {
	o, err := d.experiment(j)
	if err != nil || o.provesNothing() {
		return result{}, err
	}
	if !o.IsBroken() {
		d.confirmer.noteUndecided(o)
		return result{}, nil
	}
	return result{suspect: o}, nil
}
