package search

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A search may be unable to run probes. Its other runs can still show that nobody does the work after a fault:
//
//	w1  SET lock   SADD flags busy   crashes
//	w2                                         lease ends   SET lock   SADD flags busy -> 0, exits
//
// That proves no bug, because a worker might get through a day later. But it rules out a pass.

// chance is a run in which another worker was still active when the leases of a failed one had ended.
type chance struct {
	plan   plan.Plan
	struck time.Duration
}

// chanceIn returns the chance that a run with a fault is, or nil.
func (r *recovery) chanceIn(o *outcome) *chance {
	struck := o.Events[o.LastFault().Event].At
	isLateRival := func(e *trace.Event) bool {
		return e.IsRequest() && e.Worker != o.LastFault().Worker && e.At > struck+r.profile.Lease()
	}
	if !o.Any(isLateRival) {
		return nil
	}
	return &chance{o.plan, struck}
}

// whyNoProbes returns the reason why the search cannot run probes, or no reason.
func (r *recovery) whyNoProbes() reason {
	usual := r.alone.Trace
	timeOfProbes := 2*(usual.Stop+2*plan.MaxDelay) + time.Duration(r.Workers)*usual.Stop
	switch {
	case r.Deployment.UsesServers():
		return because(RecoveryOnServers)
	case r.planner.workload().hasCostlyProbes && !fits(usual, timeOfProbes):
		return because(RecoveryUnjudged)
	}
	return reason{}
}

// judgeUnprobed is the phase that stands in for the probes.
func (r *recovery) judgeUnprobed() (result, error) {
	if !r.whyNoProbes().isSet() {
		return result{}, nil
	}
	for _, b := range r.setbacks {
		if b.chance == nil {
			continue
		}
		if work := r.undoneWork(b); work != nil {
			step := format.Shorten(work.Shown, format.RequestLength)
			return result{doubt: because(WorkNotResumed, step, r.Replay(&b.chance.plan))}, nil
		}
	}
	return result{}, nil
}

// undoneWork returns a step of the work that later workers do without a fault, but in no run after a setback, or nil.
func (r *recovery) undoneWork(b setback) *trace.Event {
	if r.planner.workload().hasFixedStop {
		calm := r.together[0].Trace
		return r.profile.UndoneWork(calm, facts.JointProgress(calm, b.chance.struck), b.sequels)
	}
	for _, calm := range r.together {
		last := calm.Workers
		if r.planner.commandOf(calm, last) != b.plan.Command(0) {
			continue
		}
		usual := facts.ProgressOf(calm.Trace, last, calm.LastActive(max(last-1, 1)))
		if work := r.profile.UndoneWork(calm.Trace, usual, b.sequels); work != nil {
			return work
		}
	}
	return nil
}
