package search

import (
	"context"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
)

// A renewal that stops is a bug even if no damage follows, unless --fenced declares that the data protects itself. That
// flag needs an invariant. So a search without one tests the declaration itself, with serial runs as the invariant.
// If that test passes, the renewal is only a suspicion.

const fencingRemark = " Runs with long pauses did no more than serial runs do, so the data seems to protect itself. " +
	"To require the renewal all the same, add: --serial"

// fencedRenewal returns the search's only failure as a suspicion, if that is a renewal which stops and the data proves
// to protect itself. Otherwise it returns nil. It adds its own runs to the budget.
func (d *driver) fencedRenewal(ctx context.Context, s Search, runner Runner) *finding.Finding {
	failures := slices.DeleteFunc(slices.Clone(d.found.list), func(f *finding.Finding) bool { return !d.found.fails(f) })
	if len(failures) != 1 || failures[0].Cause() != causes.RenewalStops || s.hasFencing || !d.maySuspect() {
		return nil
	}
	// A shard, a replay and a full search all get the same test, and so the same verdict.
	s = s.withSerialRuns()
	s.Fenced, s.Quick, s.First = true, true, true
	s.Only, s.Kinds, s.Shard, s.Shards = nil, nil, 0, 0
	test, _ := s.drive(ctx, runner, d.budget.tally)
	d.budget.tally = test.budget.tally
	passes := !test.found.hasFailed() && !whyUnknown(test.program, test.evidence, test.budget, test.found).isSet()
	if !passes || !test.program.comparedEveryLapse() {
		return nil
	}
	renewal := failures[0]
	renewal.Name = string(renewal.Kind())
	renewal.Run.Checks[0].Violations[0].Summary += fencingRemark
	renewal.Suspect()
	return renewal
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
