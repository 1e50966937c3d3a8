package search

import (
	"context"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/finding"
)

// Without an invariant, a search judges only the locking. Its runs are then judged a second time, as if the user had
// asked for the comparison with serial runs. What that finds is a suspicion, and changes neither the verdict nor a
// baseline, because holdfast cannot know what the program is meant to do.

// suspicions returns the suspicions about the runs of a search that has ended. It adds its own runs to the budget.
// The error is nil or [ErrRestart].
func (d *driver) suspicions(ctx context.Context, s Search, runner Runner) ([]*finding.Finding, error) {
	if hasEndedEarly := d.found.hasFailed() || d.budget.abandoned; hasEndedEarly || !d.maySuspect() {
		return nil, nil
	}
	s = s.withSerialRuns()
	s.suspects = true
	second, _ := s.drive(ctx, runner, d.budget.tally)
	d.budget.tally = second.budget.tally
	if second.hasLostShortcut {
		return nil, ErrRestart
	}
	if e := second.evidence; e.problem != nil || e.whyUnproven().isSet() {
		return nil, nil
	}
	if !second.budget.abandoned {
		d.evidence.coverage.Compared = second.evidence.coverage.Compared
	}
	second.found.list = slices.DeleteFunc(second.found.list, func(f *finding.Finding) bool {
		return !f.IsBug() || f.Message() == "" || d.found.has(f.Cause())
	})
	second.found.name()
	for _, f := range second.found.list {
		f.Suspect()
	}
	return second.found.list, nil
}

// maySuspect reports whether the search has no invariant, and has runs that can be compared with serial runs.
func (d *driver) maySuspect() bool {
	p := d.program
	hasResults := p.alone != nil && p.alone.Observed && d.evidence.problem == nil && !p.isBlocked
	return hasResults && p.unchecked && !p.Serial && p.Workers > 1
}

// withSerialRuns returns a search of holdfast's own, which has serial runs as its invariant and reuses the runs so far.
func (s Search) withSerialRuns() Search {
	s.Serial, s.Limits, s.Broken = true, false, nil
	s.FailOn = "" // that search looks for damage, which an availability issue is not
	s.Deadline, s.Accepted, s.Saved, s.Found, s.Planned, s.Listed = time.Time{}, nil, nil, nil, nil, nil
	s.log.rewind()
	return s
}

// suspicionPhases returns what follows the calibration of that second search.
func (d *driver) suspicionPhases() []row {
	if d.program.Only != nil {
		return []row{{phase: phaseFunc(d.replay)}}
	}
	isSuspected := slices.ContainsFunc(d.found.list, (*finding.Finding).IsBug)
	return []row{{phase: stepwise(d.program.log.plainJobs(), d.judgeAgain), skip: isSuspected, quota: uncounted}}
}

// judgeAgain judges a run of the first search by the serial runs.
func (d *driver) judgeAgain(j Job) (result, error) {
	o, err := d.experiment(j)
	if err != nil || o.provesNothing() || !o.IsBroken() {
		return result{}, err
	}
	return result{suspect: o}, nil
}
