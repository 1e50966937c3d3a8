package confirm

import (
	"context"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/scenarios"
)

// confirmWithoutReplay tests the suspicions of a run that cannot be replayed. Harm in the run itself
// confirms a suspicion. So does a confirmed violation of the same kind when the lock runs the same
// scenario in the simulator. A check that has only unconfirmed suspicions becomes unknown.
func confirmWithoutReplay(ctx context.Context, executor runs.Executor, s *scenarios.Scenario, lock impl.Spec, j archive.Job, run judge.Run, h *history.History) judge.Run {
	var b *confirmer
	var simulated judge.Run
	why := "and the run cannot be replayed because its lock or scenario is not available"
	run.Checks = slices.Clone(run.Checks)
	for i, r := range run.Checks {
		if !judge.NeedsConfirmation(r, run.Expected) {
			continue
		}
		if b == nil {
			b = newConfirmer(ctx, executor, s, lock, j, judge.TraceOf(run, h), h)
			if lock.New != nil && !lock.Simulated() {
				why = "and confirming it needs the simulator"
			} else if lock.New != nil {
				why = "and running the same scenario in the simulator shows no harm either"
				simulated, _ = executor.PlayScenario(ctx, s, lock, runs.Simulated(j, run))
			}
		}
		run.Checks[i] = judge.ConfirmWithoutReplay(r, func(v checker.Found) *checker.Shown {
			if shown := b.confirmedInRun(r.Name, v); shown != nil {
				return shown
			}
			return shownIn(simulated, r.Name, v.Kind, s)
		}, why)
	}
	explain(run, h, b, &origins{unknown: "lines come from a replay in the simulator, and this run cannot be replayed."})
	return judge.Conclude(run)
}

// shownIn returns the evidence that a simulated run has for a kind of violation, or nil.
func shownIn(simulated judge.Run, check, kind string, s *scenarios.Scenario) *checker.Shown {
	for _, r := range simulated.Checks {
		for _, v := range r.Violations {
			if r.Name != check || v.Kind != kind || v.Shown == nil {
				continue
			}
			shown := *v.Shown
			if shown.Scenario == "" {
				text, err := scenarios.Encode(s)
				if err != nil {
					return nil // the result could not be reproduced
				}
				shown.Tried, shown.Scenario = "the same violation occurs", string(text)
			}
			shown.Tried = "in the simulator " + shown.Tried
			return &shown
		}
	}
	return nil
}
