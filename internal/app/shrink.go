package app

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// shrinker looks for a smaller plan with the same finding.
type shrinker struct {
	*search
	kind string
	plan Plan
	err  error
}

// shrink returns a finding's plan without the workers and the parts of an order that it does not need.
func (s *search) shrink(f *Finding) (Plan, error) {
	k := &shrinker{search: s, kind: f.Violation().Kind, plan: f.Plan}
	if s.Requests <= 1 || s.profile.Needed == 0 { // otherwise the invariant may need the work of any one command
		k.dropWorkers()
	}
	k.dropSegments()
	return k.plan, k.err
}

func (k *shrinker) dropWorkers() {
	for w := len(k.plan.Starts); w >= 1; w-- {
		// After a second fault, the last worker is there to recover.
		recovers := k.plan.Earlier.Fault != NoFault && !k.plan.Fault.delays() && w == len(k.plan.Starts)
		if len(k.plan.Starts) > max(k.profile.Needed, 1) && w != k.plan.Worker && w != k.plan.Earlier.Worker && !recovers {
			k.try(k.plan.without(w, k.Requests))
		}
	}
}

func (k *shrinker) dropSegments() {
	const maxTries = 8
	segments := k.plan.Order.Segments()
	for _, s := range slices.Backward(segments[max(len(segments)-maxTries, 0):]) {
		smaller := k.plan
		smaller.Order = slices.Concat(k.plan.Order[:s.From], k.plan.Order[s.To:])
		k.try(smaller)
	}
}

func (k *shrinker) try(smaller Plan) {
	if k.err != nil || k.outOfTime() {
		return
	}
	run, _, err := k.execute(k.task(smaller))
	if err != nil {
		k.err = err
		return
	}
	k.ran(run)
	k.count(run)
	// Fewer requests at one replica are easier to tell apart, and may show a cause.
	if kind := run.Checks[0].Kind; kind == k.kind || k.plan.Shared && descriptions[kind].severity == checks.Bug {
		k.plan = smaller
	}
}
