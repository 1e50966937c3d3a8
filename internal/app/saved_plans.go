package app

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
)

// SavedPlan is a plan with which an earlier version of the program has failed.
type SavedPlan struct {
	Plan
	File string
}

// injectWithSaved runs the saved plans first. With a baseline they run last: it accepts a bug
// under the fault at which the search meets it, and a saved plan may show it under another.
func (s *search) injectWithSaved(at []point) error {
	first, second := s.runSaved, func() error { return s.injectFaults(at) }
	if s.Accepted != nil {
		first, second = second, first
	}
	if err := first(); err != nil {
		return err
	}
	return second()
}

// runSaved reports the plans that no longer fit the program. They do not make the result unknown.
func (s *search) runSaved() error {
	for _, saved := range s.Saved {
		stale := "the saved plan " + saved.File + ": it no longer fits the program, so it can be deleted"
		p := s.refit(saved.Plan)
		if len(p.Starts) < s.profile.Needed {
			s.omit(stale)
			continue
		}
		run, trace, err := s.execute(s.task(p))
		if err != nil {
			return err
		}
		s.ran(run)
		if run.Checks[0].Verdict == checker.Unknown || p.Fault != NoFault && p.Fault != Reorder && trace.Struck < 0 {
			s.omit(stale)
			continue
		}
		s.count(run)
		if err := s.consider(run, p); err != nil {
			return err
		}
		if s.First && slices.ContainsFunc(s.findings, s.fails) {
			return errStop
		}
	}
	return nil
}

// refit gives the workers the time that they need now. Stopping them sooner would look like a bug.
func (s *search) refit(p Plan) Plan {
	end := s.planner.end(p)
	if p.Fault == Reorder {
		end = s.orderedPlan(p.Starts).Stop
	}
	if s.profile.Endless || p.Stop < end {
		p.Stop = end
	}
	return p
}
