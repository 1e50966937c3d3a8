package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// steadyDemand is the phase that keeps a key in use after a crash, if the workers borrow from that key and share
// its TTL. Two equal groups of workers follow: one while the key lives, and one after it has expired.
type steadyDemand struct {
	*program
	lab lab
}

func (s steadyDemand) next() (result, error) {
	for _, loan := range s.examine(s.alone).Loans() {
		take := &s.alone.Events[loan.Event]
		for _, o := range s.together {
			if ttl := o.facts.SharedTTL(loan.Location); ttl > 0 {
				return s.try(s.planFor(take, ttl))
			}
		}
	}
	return result{}, nil
}

// planFor gives each arrival a replica of the program that makes a request, and lets the first crash there.
func (s steadyDemand) planFor(take *trace.Event, ttl time.Duration) plan.Plan {
	const renewers, maxBurst = facts.KeptOutTTLs + 2, 5
	gap, size := ttl*3/4, min(s.Workers, maxBurst)
	during := (renewers + 1) * gap
	turns := (time.Duration(size) * s.profile.Duration).Round(time.Millisecond)
	after := during + turns + 3*ttl
	burst := func(at time.Duration) []time.Duration { return slices.Repeat([]time.Duration{at}, size) }
	starts := slices.Concat(plan.Staggered(1+renewers, gap, gap), burst(during), burst(after))
	crash := plan.Fault{Kind: plan.Crash, Worker: take.Worker, Request: take.Request}
	programs := s.planner.programs.Minimal()
	programs[take.Worker-1].Replicas = len(starts)
	p := s.planner.cast(plan.Plan{Starts: starts}.WithFaults(crash), programs)
	p.Stop = after + s.planner.warmup + turns + trace.StopGrace
	if p.Restarts(take.Worker) { // the replica would take the turn of another
		return p.WithSupervision(plan.NotRestarted)
	}
	return p
}

func (s steadyDemand) try(p plan.Plan) (result, error) {
	if _, err := plan.Parse(p.String()); err != nil { // it has too many replicas, or lasts too long
		return untested(RecoveryUnjudged), nil
	}
	o, err := s.lab.experiment(Job{Plan: p})
	if err != nil {
		return result{}, err
	}
	if o.provesNothing() {
		return unjudgedRecovery(o), nil
	}
	if o.cause() != causes.KeptOut { // the invariant may not allow for so many workers
		return result{}, nil
	}
	// A rate limit admits fewer workers under demand without any crash.
	control, err := s.lab.experiment(Job{Plan: p, Experiment: trace.Experiment{Omitted: trace.AnyEffect}})
	if err != nil {
		return result{}, err
	}
	if control.provesNothing() {
		return unjudgedRecovery(control), nil
	}
	if first, second, _ := control.facts.LastBursts(); first.Admitted < second.Admitted {
		return result{}, nil
	}
	return result{suspect: o}, nil
}
