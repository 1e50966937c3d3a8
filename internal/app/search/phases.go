package search

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// phase is a part of the search. It keeps its own state, and changes nothing else.
type phase interface {
	next() (result, error)
}

// observer is a phase that learns from the runs with faults, including the runs of other phases.
type observer interface {
	observe(*outcome)
}

// lab makes the runs that a phase needs before it can return. Its methods fail when the search must end.
type lab interface {
	// try runs a plan as evidence, and reports its failure.
	try(plan.Plan) (*outcome, error)
	// measure runs a plan as evidence, and reports no failure.
	measure(plan.Plan) (*outcome, error)
	// experiment runs a job that is no evidence. The run may have no verdict.
	experiment(Job) (*outcome, error)
	// goal returns how far the probes of a plan get without its faults, or nil if that run has no verdict.
	goal(plan.Plan) (*facts.Goal, error)
}

// result is what a phase returns. It counts even if it comes with an error, but then nothing of it is run.
type result struct {
	// plans are to be run, and suspect is a finished run whose failure is to be reported.
	plans   []plan.Plan
	suspect *outcome
	// covered is what the phase adds to the coverage, apart from the faults of its plans.
	covered  judge.Coverage
	untested []reason
	// unproven and doubt are reasons why the search cannot pass. After a calibration that is unproven no fault is
	// injected, whereas with a doubt the search goes on looking for bugs.
	unproven, doubt reason
	// hasMore asks for a further call of the phase.
	hasMore bool
}

// next makes a result a phase, for plans that are known in advance.
func (r result) next() (result, error) { return r, nil }

func (r *result) omit(code judge.Reason, args ...any) {
	r.untested = append(r.untested, because(code, args...))
}

func untested(code judge.Reason, args ...any) (r result) {
	r.omit(code, args...)
	return r
}

// phaseFunc is a phase without a state of its own.
type phaseFunc func() (result, error)

func (f phaseFunc) next() (result, error) { return f() }

// row is a phase in a table.
type row struct {
	phase phase
	skip  bool
	// isEarly makes a vague finding wait for the mild delays, which may show its cause.
	isEarly bool
	// isOptional is true if a pass does not need the phase to end.
	isOptional bool
}

// phases returns what follows the calibration. The phases that are likeliest to show a bug come first.
func (d *driver) phases() []row {
	p, w := d.program, d.program.planner.workload()
	saved := &savedPlans{program: p, lab: d, executor: d.executor, evidence: d.evidence}
	switch {
	case p.Only != nil:
		return []row{{phase: replay{p, d, d.confirmer, d.evidence}}}
	case len(d.found.list) > 0 && d.found.list[0].Message() == "":
		return []row{{phase: untested(FailsWithoutFault, "lock")}}
	case len(d.found.list) > 0:
		return []row{{phase: untested(FailsWithoutFault, "invariant")}}
	case len(p.points) == 0:
		return []row{{phase: saved}}
	}
	single, second := newSingleFaults(p), newSecondFaults(p)
	recovery := &recovery{program: p, lab: d, found: d.found}
	if len(p.Kinds) > 0 {
		isChosen := func(q plan.Plan) bool { return slices.Contains(p.Kinds, q.Kind()) }
		chosen := filter(slices.Concat(single.own, p.planner.clockPlans(p.points)), isChosen)
		return []row{{phase: result{plans: chosen}}, {phase: recovery}, {phase: second}}
	}
	return []row{
		// A baseline lists a bug under the fault with which the search first finds it, and a saved plan could expose
		// the same bug under another fault. So with a baseline the saved plans come last.
		{phase: saved, skip: p.Accepted != nil},
		{phase: phaseFunc(func() (result, error) { return d.list(single.own), nil })},
		{phase: result{plans: single.likely}, isEarly: true},
		// Costly probes wait for the takeovers, which may show the recovery without a further run.
		{phase: recovery, isEarly: true, skip: w.hasCostlyProbes},
		{phase: result{plans: single.delays}},
		{phase: phaseFunc(func() (result, error) { return result{}, d.confirmer.resume() })},
		{phase: result{plans: single.others}},
		{phase: &timeoutPauses{p, d, timeouts{}}},
		{phase: revisit{p, d}, skip: !w.hasReplicas},
		{phase: takeoverRuns{p, d, &d.evidence.takeovers}, skip: !w.hasFixedStop},
		{phase: recovery},
		{phase: &waiters{program: p, lab: d}, skip: !w.waitersGiveUp},
		{phase: calmOrders{newOrderRuns(p, d, d.budget, d.found)}},
		{phase: &expiryOrders{orderRuns: newOrderRuns(p, d, d.budget, d.found)}, skip: !p.Fenced},
		{phase: startup{p, d, d.found}},
		{phase: result{plans: single.far}},
		{phase: recovery},
		{phase: second},
		{phase: result{plans: single.limits}},
		{phase: result{plans: p.shard(p.planner.clockPlans(p.points))}},
		{phase: otherShards{single.all, d, d.confirmer, d.found}, skip: p.Shards <= 1},
		{phase: phaseFunc(func() (result, error) { return d.complete(single.near) })},
		{phase: phaseFunc(second.pairPlans), isOptional: true},
		{phase: saved, skip: p.Accepted == nil},
	}
}

// singleFaults has the plans with one fault, in the groups that the table of phases orders.
type singleFaults struct {
	// all has the plans of all shards. own has this shard's plans, and near those of them at the points near locks.
	all, own, near []plan.Plan
	// These divide own. The plans in limits can show nothing but a design limit.
	likely, delays, others, far, limits []plan.Plan
}

// newSingleFaults also sorts the program's points, so that every phase begins with those near locks.
func newSingleFaults(p *program) singleFaults {
	nearPoints, farPoints := splitPoints(p.points)
	likely, rest := p.planner.singleFaults(nearPoints)
	far := slices.Concat(p.planner.singleFaults(farPoints))
	all := slices.Concat(likely, rest, far)
	likely, rest, far = p.shard(likely), p.shard(rest), p.shard(far)
	showsOnlyLimit := func(q plan.Plan) bool { return rowOf(q.Kind()).limit != "" && !p.Fenced }
	isDelay := func(q plan.Plan) bool { return q.Kind().Delays() && q.Last().For < p.profile.Lease() }
	return singleFaults{
		all: all, own: slices.Concat(likely, rest, far), near: slices.Concat(likely, rest),
		likely: likely,
		delays: filter(rest, isDelay),
		others: slices.DeleteFunc(slices.DeleteFunc(slices.Clone(rest), isDelay), showsOnlyLimit),
		far:    slices.DeleteFunc(slices.Clone(far), showsOnlyLimit),
		limits: filter(slices.Concat(rest, far), showsOnlyLimit),
	}
}
