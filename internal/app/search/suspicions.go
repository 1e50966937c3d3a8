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
	hasResults := d.program.alone != nil && d.program.alone.Observed && d.evidence.problem == nil
	hasEndedEarly := d.found.hasFailed() || d.budget.abandoned
	if s.Serial || !d.program.unchecked || !hasResults || d.program.Workers < 2 || hasEndedEarly {
		return nil, nil
	}
	s.Serial, s.suspects, s.Fenced, s.Limits = true, true, false, false
	s.Deadline, s.Accepted, s.Saved, s.Found, s.Planned, s.Listed = time.Time{}, nil, nil, nil, nil, nil
	s.log.rewind()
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
		f.IsSuspicion, f.Name = true, "suspect-"+f.Name
	}
	return second.found.list, nil
}

// suspicionPhases returns what follows the calibration of that second search.
func (d *driver) suspicionPhases() []row {
	if p := d.program; p.Only != nil {
		return []row{{phase: replay{p, d, d.confirmer, d.evidence}}}
	}
	isSuspected := slices.ContainsFunc(d.found.list, (*finding.Finding).IsBug)
	return []row{{phase: &secondPass{d.program.log.plainJobs(), d}, skip: isSuspected, isWhole: true}}
}

// secondPass is the phase that judges the runs of the first search again.
type secondPass struct {
	jobs []Job
	lab  lab
}

func (l *secondPass) next() (result, error) {
	if len(l.jobs) == 0 {
		return result{}, nil
	}
	o, err := l.lab.experiment(l.jobs[0])
	l.jobs = l.jobs[1:]
	if err != nil || o.provesNothing() || !o.IsBroken() {
		return result{hasMore: true}, err
	}
	return result{suspect: o, hasMore: true}, nil
}
