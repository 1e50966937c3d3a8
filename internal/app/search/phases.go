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
	// quota is how the limit of a quick search applies to the phase.
	quota quota
}

// phases returns what follows the calibration.
func (d *driver) phases() []row {
	p := d.program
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
	t := tables{d, single, second, recovery, newSweeps(p, d), saved}
	if p.Quick {
		probes := limited{recovery, d.budget, new(maxQuickProbes)}
		return slices.Concat(t.opening(single.quick(single.own), probes), t.quickEnding(probes), t.remainder())
	}
	return slices.Concat(t.opening(single.own, recovery), t.remainder())
}

// tables has the parts of the table of phases, and the phases that they share. The phases that are likeliest to show
// a bug come first. The driver runs no plan twice, so a row may have the plans of an earlier one.
type tables struct {
	*driver
	single   singleFaults
	second   *secondFaults
	recovery *recovery
	sweeps   *sweeps
	saved    *savedPlans
}

// opening is how every search begins. It announces the plans in listed.
func (t tables) opening(listed []plan.Plan, probes phase) []row {
	p, single := t.program, t.single
	return []row{
		// A baseline lists a bug under the fault with which the search first finds it, and a saved plan could expose
		// the same bug under another fault. So with a baseline the saved plans come last.
		{phase: t.saved, skip: p.Accepted != nil, quota: uncounted},
		{phase: phaseFunc(func() (result, error) { return t.list(listed), nil })},
		{phase: result{plans: single.quick(single.likely)}, isEarly: true, quota: unshortened},
		{phase: phaseFunc(p.pausesAcrossRedelivery), skip: len(p.planner.redelivered) == 0, quota: uncounted},
		{phase: t.sweeps},
		// Costly probes wait for the takeovers, which may show the recovery without a further run. A flag in a row
		// stays after any crash, which must not hide a broken invariant from a search that ends at its first finding.
		{phase: probes, isEarly: true, skip: p.planner.workload().hasCostlyProbes || p.learner.HasClaims()},
		{phase: result{plans: single.quick(single.delays)}, quota: unshortened},
		{phase: result{plans: single.quick(single.others)}, isEarly: true, quota: unshortened},
		{phase: phaseFunc(p.outlastDatabaseWaiters)},
	}
}

// quickEnding has the rest of what a quick pass needs.
func (t tables) quickEnding(probes phase) []row {
	d, p, w := t.driver, t.program, t.program.planner.workload()
	orders := newOrderRuns(p, d, d.budget, d.found)
	orders.shorten()
	fencing := newOrderRuns(p, d, d.budget, d.found)
	fencing.limit = min(fencing.limit, maxQuickExpiryOrders)
	takeovers := takeoverRuns{p, d, &d.evidence.takeovers, quickTakeovers(p.points)}
	return []row{
		{phase: &sequels{planner: p.planner}, isEarly: true, quota: unshortened},
		{phase: newRetimedPauses(maxQuickRetimings), quota: uncounted},
		{phase: &waiters{program: p, lab: d, isQuick: true}, skip: !w.waitersGiveUp},
		{phase: revisit{p, d}, skip: !w.hasReplicas},
		{phase: takeovers, skip: !w.hasFixedStop, isEarly: true},
		{phase: t.sweeps},
		{phase: probes, isEarly: true},
		{phase: calmOrders{orders}},
		{phase: &expiryOrders{orderRuns: fencing}, skip: !p.Fenced, quota: uncounted},
		{phase: startup{program: p, lab: d, found: d.found, isCalm: true}},
		{phase: t.saved, skip: p.Accepted == nil, quota: uncounted},
		{phase: phaseFunc(func() (result, error) { return d.endQuickSearch(t.single.quick(t.single.near)) })},
	}
}

// remainder is what a full search adds. A quick search runs it only as far as [driver.isDone] allows.
func (t tables) remainder() []row {
	d, p, w, single := t.driver, t.program, t.program.planner.workload(), t.single
	late, others := newLatePauses(p.planner, p.points, single.others)
	resume := phaseFunc(func() (result, error) { return result{}, d.confirmer.resume() })
	// A deployment may need hours for all its mild delays, which is too long to hold back the only finding.
	reportsEarly := p.planner.programSet != nil && d.needsNoEntry()
	return []row{
		{phase: resume, skip: !reportsEarly},
		{phase: &calmMeetings{p.otherMeetings, d}},
		{phase: result{plans: single.likely}, isEarly: true},
		{phase: newHiddenPauses(p, single.delays)},
		{phase: resume},
		{phase: result{plans: others}},
		{phase: late},
		{phase: newRetimedPauses(maxNear)},
		{phase: &timeoutPauses{p, d, timeouts{}}},
		{phase: revisit{p, d}, skip: !w.hasReplicas || p.Quick},
		{phase: takeoverRuns{p, d, &d.evidence.takeovers, p.points}, skip: !w.hasFixedStop},
		{phase: t.sweeps},
		{phase: t.recovery},
		{phase: &waiters{program: p, lab: d}, skip: !w.waitersGiveUp},
		{phase: calmOrders{newOrderRuns(p, d, d.budget, d.found)}},
		{phase: &expiryOrders{orderRuns: newOrderRuns(p, d, d.budget, d.found)}, skip: !p.Fenced},
		{phase: startup{program: p, lab: d, found: d.found}},
		{phase: result{plans: single.far}},
		{phase: t.recovery},
		{phase: t.second},
		{phase: result{plans: single.limits}},
		{phase: result{plans: p.shard(p.planner.clockPlans(p.points))}},
		{phase: otherShards{single.all, d, d.confirmer, d.found}, skip: p.Shards <= 1},
		{phase: phaseFunc(func() (result, error) { return d.complete(single.near) })},
		{phase: phaseFunc(t.second.pairPlans), isOptional: true},
		{phase: t.saved, skip: p.Accepted == nil},
	}
}

// singleFaults has the plans with one fault, in the groups that the table of phases orders.
type singleFaults struct {
	// all has the plans of all shards. own has this shard's plans, and near those of them at the points near locks.
	all, own, near []plan.Plan
	// These divide own. The plans in limits can show nothing but a design limit.
	likely, delays, others, far, limits []plan.Plan
	// isQuick has the names of the quick plans of all shards.
	isQuick map[string]bool
}

// quick returns the quick plans in a group.
func (s singleFaults) quick(group []plan.Plan) []plan.Plan {
	return filter(group, func(p plan.Plan) bool { return s.isQuick[p.String()] })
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
		isQuick: p.planner.quickPlans(nearPoints),
		likely:  likely,
		delays:  filter(rest, isDelay),
		others:  slices.DeleteFunc(slices.DeleteFunc(slices.Clone(rest), isDelay), showsOnlyLimit),
		far:     slices.DeleteFunc(slices.Clone(far), showsOnlyLimit),
		limits:  filter(slices.Concat(rest, far), showsOnlyLimit),
	}
}
