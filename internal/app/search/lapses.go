package search

import (
	"context"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
)

// Some misuses of a lock show only after its lease has ended, and a search with an invariant may rightly pass them. A
// search without one must not be stricter. So it repeats itself with serial runs as the invariant, and if that passes,
// the misuse is only a suspicion.

// lapseRemarks has those causes, with what the suspicion adds to its summary.
var lapseRemarks = map[causes.ID]string{
	causes.RenewalStops: " Runs with long pauses did no more than serial runs do, so the data seems to protect " +
		"itself. To require the renewal all the same, add: --serial",
	causes.ForeignRelease: " The pause has already let both workers in, and a comparison with serial runs shows no " +
		"further damage. To fail on such a pause, add: --serial --fail-on limit",
}

// followsLapse reports whether a finding is such a misuse.
func followsLapse(f *finding.Finding) bool {
	isLateRelease := f.Cause() == causes.ForeignRelease && !f.Plan.IsCalm() && f.Plan.Kind().Pauses()
	return isLateRelease || f.Cause() == causes.RenewalStops
}

// excuses reports whether a finding is already a suspicion.
func (s Search) excuses(f *finding.Finding) bool {
	isSameCause := func(excused *finding.Finding) bool { return excused.Cause() == f.Cause() }
	return followsLapse(f) && slices.ContainsFunc(s.excused, isSameCause)
}

// excuseLapses turns the search's failures into suspicions and returns them, if each follows a lapse and passes with
// serial runs as the invariant. It adds its own runs to the budget.
func (d *driver) excuseLapses(ctx context.Context, s Search, runner Runner) []*finding.Finding {
	isTolerated := func(f *finding.Finding) bool { return !d.found.fails(f) }
	failures := slices.DeleteFunc(slices.Clone(d.found.list), isTolerated)
	isOtherBug := func(f *finding.Finding) bool { return !followsLapse(f) }
	if !d.maySuspect() || slices.ContainsFunc(failures, isOtherBug) {
		return nil
	}
	for _, f := range failures {
		if !d.passesSerially(ctx, s, runner, f) {
			return nil
		}
	}
	for _, f := range failures {
		f.Name = string(f.Cause())
		f.Run.Checks[0].Violations[0].Summary += lapseRemarks[f.Cause()]
		f.Suspect()
	}
	return failures
}

// passesSerially makes a quick search that includes a finding's plan. A shard, a replay and a full search all get that
// same test, and so the same verdict. A renewal may stop only if the data protects itself, as --fenced declares.
func (d *driver) passesSerially(ctx context.Context, s Search, runner Runner, f *finding.Finding) bool {
	s = s.withSerialRuns()
	s.Fenced, s.Quick, s.First = f.Cause() == causes.RenewalStops, true, true
	s.Only, s.Kinds, s.Shard, s.Shards = nil, nil, 0, 0
	s.Saved, s.weighsDamage = []SavedPlan{{Plan: f.Plan}}, true
	test, _ := s.drive(ctx, runner, d.budget.tally)
	d.budget.tally = test.budget.tally
	passes := !test.found.hasFailed() && !whyUnknown(test.program, test.evidence, test.budget, test.found).isSet()
	return passes && (!s.Fenced || test.program.comparedEveryLapse())
}

// comparedEveryLapse reports whether pauses have outlasted a lease, and the contents of each such run were compared.
// Otherwise a pass is no proof of fencing.
func (p *program) comparedEveryLapse() bool {
	hasLapse := false
	for _, run := range p.log.runs {
		isPause := len(run.job.Plan.Faults) == 1 && run.job.Plan.Kind().Pauses()
		if !isPause || !run.job.Experiment.IsZero() || run.trace.Probed {
			continue
		}
		f := facts.Examine(run.trace, p.profile)
		if !slices.ContainsFunc(f.Holds, func(h *facts.Hold) bool { return f.LapseOf(h) != nil }) {
			continue
		}
		if !p.model.ComparesContentsOf(run.trace) {
			return false
		}
		hasLapse = true
	}
	return hasLapse
}
