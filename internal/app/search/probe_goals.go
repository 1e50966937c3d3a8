package search

import (
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// runControl runs a plan with probes and without faults, and returns the goal that they set, or nil if the run has no
// verdict. If the request of a probe is turned away, the probes log in again. If that does not help, the report
// says so.
func (x *executor) runControl(control plan.Plan) (*facts.Goal, error) {
	o, err := x.experiment(Job{Plan: control})
	if err != nil {
		return nil, err
	}
	if o.provesNothing() {
		x.evidence.add(unjudgedRecovery(o))
		return nil, nil
	}
	probe := x.turnedAway(o)
	if probe == 0 {
		return facts.GoalOf(o.Trace), nil
	}
	advice := ". If it needs a login, log in with --prepare, which holdfast then repeats"
	if x.program.Prepare != "" {
		again, err := x.experiment(Job{Plan: control, Experiment: trace.Experiment{LogsIn: true}})
		if err != nil {
			return nil, err
		}
		if !again.provesNothing() && x.turnedAway(again) == 0 {
			return facts.GoalOf(again.Trace), nil
		}
		advice = ". Running --prepare again did not help. If that logs in, let it also work a second time"
	}
	x.evidence.omit(ProbeTurnedAway, describeResponses(o.Trace, probe), advice)
	return facts.GoalOf(o.Trace), nil
}

// turnedAway returns a probe whose request does not get as far as those of the calibration, or 0.
func (x *executor) turnedAway(o *outcome) (probe int) {
	var usual []*trace.Trace
	for _, calm := range x.program.all() {
		usual = append(usual, calm.Trace)
	}
	return o.facts.TurnedAway(usual)
}
