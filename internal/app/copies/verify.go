package copies

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
)

// clockShift changes every field of a date and a time of day.
const clockShift = 397*24*time.Hour + time.Hour + time.Minute + time.Second

// clockShifts has the backward shift first, to detect a remembered time cheaply. Shifted forward, the copy
// of a scheduler would catch up on a year of missed jobs.
var clockShifts = []time.Duration{-clockShift, clockShift}

// Calibrate implements [search.Shortcuts]. It finds the programs that use what the clock showed
// before they were copied, by running a plan long before and long after the originals started.
func (r *Runner) Calibrate(ctx context.Context, p *facts.Profile, calm plan.Plan, deadline time.Time) error {
	onTime := &comparison{runner: r, profile: p, plan: calm}
	r.isCalibrated = true
	// Services and programs that never end start at so few different times that an original for
	// each time costs less than the probes.
	if p.Workload.Serves() || !p.Workload.Ends() {
		r.uncopied.LateWorkers = true
		if r.alone.trace != nil {
			onTime.plan, onTime.similar = r.alone.plan, r.alone.trace
		}
	}
	defer r.intend(func() []Task { return r.lastProbe(*onTime) })()
	probe := func(c *comparison) error {
		if !deadline.IsZero() && !time.Now().Before(deadline) {
			return search.ErrAbandoned
		}
		return r.restrict(ctx, c)
	}
	for _, shift := range clockShifts {
		if r.uncopied.LateWorkers {
			break
		}
		shifted := r.clockProbe(p, calm, shift)
		shifted.similar = onTime.similar // most programs do the same on any date
		if err := probe(shifted); err != nil {
			return err
		}
		if len(shifted.fresh) > 0 {
			onTime.similar = shifted.fresh[0]
		}
	}
	if !r.uncopied.LateWorkers && r.uncopied.LatePoint == 0 { // all runs use the originals that were probed
		return nil
	}
	for _, shift := range clockShifts {
		onTime.checkShift = shift
		if err := probe(onTime); err != nil {
			return err
		}
	}
	return nil
}

// Verify implements [search.Shortcuts].
func (r *Runner) Verify(ctx context.Context, p *facts.Profile, suspect plan.Plan) error {
	return r.verify(ctx, &comparison{runner: r, profile: p, plan: suspect, isStrict: true})
}

// verify returns [search.ErrRestart] if a comparison shows that fewer copies must be used.
func (r *Runner) verify(ctx context.Context, c *comparison) error {
	if !r.hasCopied {
		return nil
	}
	before := r.uncopied
	if err := r.restrict(ctx, c); err != nil || r.uncopied == before {
		return err
	}
	r.stale = staleRuns{}
	r.slow(fmt.Sprintf("the search begins again with fewer copies, because they have changed the run %s; see %s",
		c.plan, manualFor(c.profile.Workload)))
	return search.ErrRestart
}

// VerifyPass implements [search.Shortcuts]. It compares one run with a fault, and repeats the runs in which a
// copy's old clock may have mattered. A signal tests the most of a copy: its handlers, its children and its exit.
// The longest pause makes a worker start the latest, so it is compared too if a worker was stale.
func (r *Runner) VerifyPass(ctx context.Context, p *facts.Profile, plans []plan.Plan, deadline time.Time) error {
	defer r.intend(func() []Task { return r.passTasks(p, plans) })()
	if err := r.verifyFastForward(ctx, p, deadline); err != nil {
		return err
	}
	for _, c := range r.passComparisons(p, plans) {
		if err := r.verify(ctx, c); err != nil {
			return err
		}
	}
	return r.verifyStaleRuns(ctx, p, deadline)
}

// passComparisons returns the comparisons of [Runner.VerifyPass].
func (r *Runner) passComparisons(p *facts.Profile, plans []plan.Plan) (all []*comparison) {
	samples := []*plan.Plan{r.sample(plans, func(k plan.Kind) bool { return k == plan.Terminate })}
	if samples[0] == nil || r.stale.hasWorker {
		samples = append(samples, r.sample(plans, plan.Kind.Pauses))
	}
	for _, sample := range samples {
		if sample != nil {
			all = append(all, &comparison{runner: r, profile: p, plan: *sample, verified: r.remainingCopies(*sample)})
		}
	}
	return all
}

// verifiedReplicas returns the workers of several programs that the calibration has compared with a fresh start.
// One comparison suffices for a replica that gets no fault.
func (r *Runner) verifiedReplicas() (workers []int) {
	if r.uncopied.Workers {
		return nil
	}
	for i := range r.alone.plan.Programs.Replicas() {
		workers = append(workers, i+1)
	}
	return workers
}

// remainingCopies returns the workers that stay copies when a plan with a fault is compared: the verified replicas
// that get no fault, and all restarts, which are copied in the same way as a first start.
func (r *Runner) remainingCopies(sample plan.Plan) []int {
	workers := r.verifiedReplicas()
	if len(workers) == 0 {
		return nil
	}
	for restart := len(sample.Programs.Replicas()) + 1; restart <= plan.MaxWorkers; restart++ {
		workers = append(workers, restart)
	}
	return slices.DeleteFunc(workers, func(worker int) bool { return worker == sample.Last().Worker })
}

// sample returns the plan to compare, or nil. It prefers a fault at a replica that has to start afresh anyway.
func (r *Runner) sample(plans []plan.Plan, match func(plan.Kind) bool) *plan.Plan {
	verified := r.verifiedReplicas()
	strikesVerified := func(p plan.Plan) bool { return slices.Contains(verified, p.Last().Worker) }
	return cmp.Or(longest(slices.DeleteFunc(slices.Clone(plans), strikesVerified), match), longest(plans, match))
}

// longest returns the first plan with the longest fault that matches, or nil.
func longest(plans []plan.Plan, match func(plan.Kind) bool) (found *plan.Plan) {
	for i, p := range plans {
		if isLonger := found == nil || p.Last().For > found.Last().For; isLonger && match(p.Last().Kind) {
			found = &plans[i]
		}
	}
	return found
}
