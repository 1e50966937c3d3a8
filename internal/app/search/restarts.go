package search

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// A single named program is searched like a single command, whose workers all have different host names. But its
// supervisor starts a crashed replica again under the same name, by which the replica may find its unfinished work.
// So a second search runs the program as a deployment, with only the faults that leave work unfinished.

// searchRestarts makes that second search if it is needed, and adds its runs and findings to those of the first.
func (d *driver) searchRestarts(ctx context.Context, s Search, runner Runner) {
	if !d.needsRestarts() {
		return
	}
	s.isSupervised, s.model, s.Listed, s.Found = true, nil, nil, nil
	if d.program.profile.Workload.Ends() { // --for has another meaning there than the length of each run
		s.For = 0
	}
	if s.Quick || s.Faults > 1 { // the first search spends all of any budget on further plans
		s.Deadline = time.Time{}
	}
	s.log.forget()
	second, _ := s.drive(ctx, runner, d.budget.tally)
	d.budget.tally, d.budget.abandoned = second.budget.tally, second.budget.abandoned
	for _, f := range second.found.list {
		if !isCalmFinding(f) && !d.found.covers(f.Entry()) {
			d.confirmer.add(f)
		}
	}
	for scenario, n := range second.evidence.coverage.Faults {
		d.evidence.coverage.Faults[scenario] += n
	}
	for _, why := range second.evidence.untested {
		if why.code == RestartFails || why.code == StalePlan {
			d.evidence.leaveOut(why)
		}
	}
	if why := second.whyNoRestart(); why != "" && !d.found.hasFailed() && !d.budget.abandoned {
		d.evidence.omit(NoRestart, why)
	}
}

// needsRestarts reports whether a search of a single named program has ended in a way that leaves room for more.
func (d *driver) needsRestarts() bool {
	p, e := d.program, d.evidence
	failsWithoutFault := slices.ContainsFunc(d.found.list, isCalmFinding)
	hasEndedEarly := d.budget.abandoned || d.found.isOver() || e.problem != nil || e.whyUnproven().isSet()
	return len(p.Scales()) == 1 && p.Only == nil && p.HasInvariant() && !failsWithoutFault && !hasEndedEarly
}

func isCalmFinding(f *finding.Finding) bool { return f.Plan.IsCalm() }

// whyNoRestart returns why the second search has not tested the restarts, or "". The first search has judged
// the runs without faults, so a failure of one may only show that the invariant does not suit these runs.
func (d *driver) whyNoRestart() string {
	e := d.evidence
	switch {
	case e.problem != nil:
		return e.problem.why.text
	case slices.ContainsFunc(d.found.list, isCalmFinding):
		return "a run for it fails even without a crash: " + d.program.Replay(&d.found.list[0].Plan)
	case e.whyUnproven().isSet(), e.doubt.code == NoRoomForTakeover:
		return cmp.Or(e.whyUnproven(), e.doubt).text
	case len(d.hasRun) == 0 && d.program.Shards <= 1:
		return because(NoFaults).text
	}
	return ""
}

// restartPhases returns what follows the calibration of the second search.
func (d *driver) restartPhases() []row {
	p := d.program
	if len(d.found.list) > 0 {
		return nil
	}
	single := newSingleFaults(p)
	mayEndReplica := func(q plan.Plan) bool { return q.Kind() == plan.Crash || q.Kind() == plan.LoseRequest }
	plans := filter(single.own, mayEndReplica)
	if p.Quick {
		plans = single.quick(plans)
	}
	return []row{
		{phase: failingRestarts{d.evidence}},
		{phase: result{plans: plans}, quota: uncounted},
		{phase: &savedPlans{program: p, lab: d, executor: d.executor, evidence: d.evidence}, quota: uncounted},
		{phase: phaseFunc(func() (result, error) { return d.complete(plans) })},
	}
}

// ownSavedPlans returns the saved plans of this search. A single named program has some for each of its searches.
func (s Search) ownSavedPlans() []SavedPlan {
	isOfOtherSearch := func(saved SavedPlan) bool { return (saved.Programs != nil) != s.isSupervised }
	if len(s.Scales()) != 1 || s.Only != nil {
		return s.Saved
	}
	return slices.DeleteFunc(slices.Clone(s.Saved), isOfOtherSearch)
}

// failingRestarts is the phase that watches for a replica which fails when it starts again after a mere crash. Its
// recovery code may then never have run.
type failingRestarts struct{ evidence *evidence }

func (failingRestarts) next() (result, error) { return result{}, nil }

func (w failingRestarts) observe(o *outcome) {
	isKnown := slices.ContainsFunc(w.evidence.untested, func(r reason) bool { return r.code == RestartFails })
	if isKnown || len(o.plan.Faults) != 1 || o.plan.Kind() != plan.Crash {
		return
	}
	for worker := 1; worker <= o.Workers; worker++ {
		if o.IsRestart(worker) && o.Exit(worker).Status != 0 {
			w.evidence.omit(RestartFails, o.Name(worker), describeExit(o.Trace, worker))
			return
		}
	}
}
