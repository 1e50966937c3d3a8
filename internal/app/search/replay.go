package search

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// replay runs the one plan that the user has asked for.
func (s *state) replay(p plan.Plan) error {
	if s.planner.ends() && p.Stop < s.profile.Duration {
		s.unproven = because(PlanStopsEarly, format.Seconds(p.Stop), format.Seconds(s.profile.Duration))
		return nil
	}
	f, o, err := s.runForReport(Job{Plan: p, Fresh: true, Locate: true}, nil)
	if err != nil {
		return err
	}
	s.coverage.Workers = len(p.Starts)
	switch {
	case f != nil:
		if ok, err := s.checkIsSteady(f, o); !ok {
			return err
		}
		s.add(f)
	case slices.Max(p.Starts) >= p.Stop:
		s.unproven = because(PlanStartsLate)
	case p.Ordered:
		s.coverage.Orders = &judge.Orders{Runs: 1, Gap: "the plan names one"}
	case o.Missed && p.IsPair():
		s.unproven = because(PlanPairMissed)
	case o.Missed:
		s.unproven = because(PlanFaultMissed, p.Last().Worker)
	}
	if !s.hasFailed() && !s.unproven.isSet() && len(s.Saved) == 0 {
		s.omit(OtherPlans)
	}
	if len(o.Faults) > 0 && !o.Missed {
		s.addCoverage(o)
		if !p.IsPair() {
			s.coverage.Requests = 1
		}
	}
	return nil
}

// SavedPlan is a plan with which an earlier version of the program has failed.
type SavedPlan struct {
	plan.Plan
	File string
}

// refit adjusts the stop time of a saved plan to what the program needs now. Stopping the workers too early would
// look like a bug, and so would a longer run than the check of a program that never ends allows for.
func (s *state) refit(p plan.Plan) (plan.Plan, error) {
	needed := s.planner.withStop(p)
	switch {
	case p.Probe > 0: // its probes are compared with those of the same plan without the fault
		return p, nil
	case p.Stop <= needed.Stop:
		return needed, nil
	case s.planner.ends():
		return p, nil
	}
	if allowed, err := s.allows(p, s.alone.Trace); allowed || err != nil {
		return p, err
	}
	return needed, nil
}

// replaySaved runs the one saved plan that the user has asked for.
func (s *state) replaySaved(saved plan.Plan) error {
	p, err := s.refit(saved)
	if err != nil {
		return err
	}
	return s.replay(p)
}

// injectWithSaved runs the saved plans, and then injects the search's own faults. With a baseline the saved
// plans run last: a baseline lists a bug under the fault with which the search first finds it, and a saved
// plan could expose the same bug under another fault.
func (s *state) injectWithSaved(points []point) error {
	inject := func() error { return s.injectFaults(points) }
	if s.Accepted != nil {
		return inSequence(inject, s.runSaved)
	}
	return inSequence(s.runSaved, inject)
}

// runSaved runs the saved plans. A plan that no longer fits the program is reported, and does not
// make the result unknown.
func (s *state) runSaved() error {
	for _, saved := range s.Saved {
		if len(saved.Starts) < s.profile.Needed {
			s.omit(StalePlan, saved.File)
			continue
		}
		p, err := s.refit(saved.Plan)
		if err != nil {
			return err
		}
		o, err := s.execute(Job{Plan: p})
		if err != nil {
			return err
		}
		s.countRun()
		if o.provesNothing() || o.Missed {
			s.omit(StalePlan, saved.File)
			continue
		}
		s.addEvidence(o)
		if err := s.consider(o); err != nil {
			return err
		}
		if s.isOver() {
			return errStop
		}
	}
	return nil
}
