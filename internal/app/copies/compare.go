package copies

import (
	"context"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// comparison compares the runs of one plan with and without copies. The search never sees these runs.
type comparison struct {
	runner  *Runner
	profile *facts.Profile
	plan    plan.Plan
	// shift and checkShift are as in [runner.Setting].
	shift, checkShift time.Duration
	// copyPoint is from the trace of the latest run with copies.
	copyPoint int
	// fresh has up to two runs without copies.
	fresh []*trace.Trace
	// similar, if not nil, is an earlier fresh run of the plan in another setting. A copy that equals it needs no
	// further fresh run, and a difference proves nothing.
	similar *trace.Trace
	// verified are the workers that stay copies in the fresh runs.
	verified []int
	// isStrict is true if the order within a burst counts too, because a finding may depend on it.
	isStrict bool
}

// restrict disables as few kinds of copies as it takes for the comparison's run to equal a fresh run.
func (r *Runner) restrict(ctx context.Context, c *comparison) error {
	if r.uncopied == runner.NoCopies {
		return nil
	}
	if equal, err := c.equalsFresh(ctx, r.uncopied); equal || err != nil {
		return err
	}
	candidates := c.restrictions(r.uncopied)
	last := candidates[len(candidates)-1]
	tried := []runner.Uncopied{r.uncopied, last} // the last candidate has no copy to compare
	for _, candidate := range candidates {
		if slices.Contains(tried, candidate) {
			continue
		}
		tried = append(tried, candidate)
		if equal, err := c.equalsFresh(ctx, candidate); equal || err != nil {
			r.restrictTo(candidate)
			return err
		}
	}
	r.restrictTo(last)
	return nil
}

func (r *Runner) restrictTo(u runner.Uncopied) {
	if u.Databases && !r.uncopied.Databases {
		r.slow("runs are sequential, because they differ in a clone of the database; " +
			"see docs/databases.md#use-all-cores")
	}
	r.uncopied = u
}

// restrictions returns the ways to copy less than u allows, the cheapest first.
func (c *comparison) restrictions(u runner.Uncopied) []runner.Uncopied {
	noClones, noCheck := u, u
	noClones.Databases = true
	noCheck.Check = true
	noCommands := noCheck
	noCommands.Commands = true
	all := []runner.Uncopied{noClones, noCheck, noCommands}
	for _, back := range []int{1, 2, 4} { // copying at an even earlier checkpoint saves little time
		u.LatePoint = c.copyPoint - back
		if c.shift != 0 && u.LatePoint > 0 {
			all = append(all, u)
		}
	}
	u.LatePoint = 0
	u.LateWorkers = true
	all = append(all, u)
	u.Imports = u.Imports || c.shift == 0
	if c.profile.Commands > 0 {
		all = append(all, u)
	}
	u.Workers = u.Workers || c.shift == 0
	all = append(all, u)
	u.Commands, u.Check = true, true
	all = append(all, u)
	u.Databases = true
	return append(all, u)
}

// task returns the comparison's run, given what may not be copied.
func (c *comparison) task(fresh bool, u runner.Uncopied) Task {
	t := c.runner.task(search.Job{Plan: c.plan, Fresh: fresh}, u)
	if fresh && len(c.verified) > 0 {
		t = c.runner.task(search.Job{Plan: c.plan}, runner.NoCopies)
		t.Setting.Verified, t.Setting.Uncopied.Imports = c.verified, u.Imports
	}
	t.Setting.Shift, t.Setting.CheckShift = c.shift, c.checkShift
	return t
}

// fingerprinted is like [comparison.task], for a run whose trace is compared.
func (c *comparison) fingerprinted(fresh bool, u runner.Uncopied) Task {
	t := c.task(fresh, u)
	t.Setting.Fingerprinted, t.Setting.Compared = true, true
	return t
}

// run executes tasks in parallel.
func (c *comparison) run(ctx context.Context, tasks ...Task) ([]*trace.Trace, error) {
	traces := c.runner.execute(ctx, Batch{Tasks: tasks, Profile: c.profile})
	if slices.Contains(traces, nil) || ctx.Err() != nil {
		return nil, search.ErrAbandoned
	}
	return traces, nil
}

// equalsFresh reports whether a run with copies does what a fresh run does. What differs between
// two fresh runs, such as the values of a database's sequence, is not compared.
func (c *comparison) equalsFresh(ctx context.Context, u runner.Uncopied) (bool, error) {
	freshTask, tasks := c.fingerprinted(true, c.runner.uncopied), []Task{c.fingerprinted(false, u)}
	if needsFresh := c.fresh == nil && c.similar == nil; needsFresh {
		tasks = append(tasks, freshTask)
	}
	traces, err := c.run(ctx, tasks...)
	if err != nil {
		return false, err
	}
	copied := traces[0]
	c.fresh = append(c.fresh, traces[1:]...)
	if copied.Fingerprint != nil && (!copied.Copied || c.matches(copied, c.similar)) {
		return true, nil
	}
	c.copyPoint = copied.CopyPoint
	for i := range 2 {
		if i == len(c.fresh) {
			if traces, err = c.run(ctx, freshTask); err != nil {
				return false, err
			}
			c.fresh = append(c.fresh, traces[0])
		}
		if len(copied.Fingerprint) != len(c.fresh[i].Fingerprint) {
			break
		}
		if c.matches(copied, c.fresh[i]) || agree(copied.Fingerprint, c.fresh[0].Fingerprint, c.fresh[i].Fingerprint) {
			return true, nil
		}
	}
	return false, nil
}

// matches reports whether a run with copies equals a fresh run, which may be nil. Celery derives its IDs from its
// process ID, so they differ after every start. Such an ID matters only if it may come from an outdated clock.
func (c *comparison) matches(copied, fresh *trace.Trace) bool {
	if fresh == nil {
		return false
	}
	hasRightClock := c.shift == 0 && len(copied.StaleWorkers) == 0
	if hasRightClock && copied.Outline != nil {
		isReordered := !c.isStrict && equalButForBursts(copied.Outline, fresh.Outline)
		return isReordered || slices.Equal(copied.Outline, fresh.Outline)
	}
	return slices.Equal(copied.Fingerprint, fresh.Fingerprint)
}

// agree reports whether got matches the fingerprints first and second at every index at which those two are
// equal. All three have the same length.
func agree(got, first, second []string) bool {
	for i := range got {
		if got[i] != first[i] && first[i] == second[i] {
			return false
		}
	}
	return true
}
