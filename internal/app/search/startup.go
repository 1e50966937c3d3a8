package search

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// maxStartupRuns bounds the runs with a fault during a service's startup. Their replicas cannot be copies.
const maxStartupRuns = 30

var startupRounds = []round{{plan.PauseAfter, short}, {plan.Crash, long}}

func changesData(e *trace.Event) bool { return e.Works() || e.Does(trace.Lock) }

// searchStartup starts the replicas of a service together, and with faults, if they write or lock while they start.
func (s *state) searchStartup() error {
	writesAtStartup := s.alone.Any(func(e *trace.Event) bool { return e.IsStartup() && changesData(e) })
	if !writesAtStartup || s.Workers == 1 {
		return nil
	}
	known := len(s.findings)
	err := s.runCalm(s.planner.withStop(plan.Plan{Starts: startTogether(s.Workers), ColdStart: true}))
	if err != nil || len(s.findings) > known {
		return err
	}
	alone, err := s.observe(Job{Plan: s.planner.withStop(plan.Plan{Starts: startTogether(1), ColdStart: true})})
	if err != nil {
		return err
	}
	last := lastStartupWrite(alone.Trace)
	points := slices.DeleteFunc(s.planner.pointsOf(alone), func(p point) bool { return p.event > last })
	plans := s.planner.inRounds(startupRounds, slices.Concat(splitPoints(points)))
	if excess := len(plans) - maxStartupRuns; excess > 0 && s.Faults < 2 {
		s.omit(MoreStartupFaults, excess)
		plans = plans[:maxStartupRuns]
	}
	s.coverage.Requests += len(points)
	return s.runPlans(s.shard(plans))
}

// lastStartupWrite returns the index of a replica's last write or lock before it receives a request, or -1.
func lastStartupWrite(t *trace.Trace) int {
	last := -1
	for i := 0; i < len(t.Events) && t.Events[i].Kind != trace.Received; i++ {
		if changesData(&t.Events[i]) {
			last = i
		}
	}
	return last
}
