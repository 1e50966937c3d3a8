package copies

import (
	"context"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/idle"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// FastForwardVariable is the environment variable that, with the value "off", sets [Config.Exact].
const FastForwardVariable = "HOLDFAST_FAST_FORWARD"

// fastForward chooses the runs in which idle workers are delayed, and keeps the evidence that validates them.
type fastForward struct {
	disabled bool
	evidence idle.Evidence
	// unread are the exact runs that the evidence lacks. They wait until the calibration has completed the profile.
	unread []*trace.Trace
	// kept and repeated count the fast-forwarded runs that the search has got, and those that were in doubt.
	kept, repeated int
	// sample is the kept run with the most delays since the last comparison.
	sample struct {
		job   search.Job
		trace *trace.Trace
	}
}

// hasPlainWaits reports whether the trace of a plan shows how each worker waits. It does not if an order holds the
// polls up, if workers share a process or disagree about the time, or if polls fail because a server is away.
func hasPlainWaits(p plan.Plan) bool {
	hasOutage := p.Has(plan.Outage) || p.Has(plan.LongOutage) || p.Has(plan.Election) ||
		p.Has(plan.Partition) || p.Has(plan.PartitionLock)
	return !p.Ordered && !p.Shared && !p.Revisits && !p.Has(plan.ClockAhead) && !hasOutage
}

// allows reports whether a job may be fast-forwarded. Runs without faults are exact, because they are the evidence for
// all others.
func (f *fastForward) allows(j search.Job) bool {
	// maxWaste bounds the runs that are made twice for a program whose waits are never the same.
	const maxWaste = 4
	mustBeExact := j.Fresh || j.Exact || j.Plan.IsCalm() || j.Experiment.Reverses() || !hasPlainWaits(j.Plan)
	return !mustBeExact && !f.disabled && f.repeated < f.kept+maxWaste
}

// rules returns nil if a job must be exact.
func (f *fastForward) rules(j search.Job, p *facts.Profile) *idle.Rules {
	if !f.allows(j) {
		return nil
	}
	f.read(p)
	return f.evidence.Rules()
}

// collect keeps an exact run as evidence.
func (f *fastForward) collect(p plan.Plan, t *trace.Trace) {
	f.disabled = f.disabled || t.InProcess // the polls of a Go function are cheap
	isExact := len(t.FastForwards) == 0 && t.Unknown == "" && t.Error == "" && !t.Experiment.Reverses()
	if isExact && hasPlainWaits(p) && !f.disabled {
		f.unread = append(f.unread, t)
	}
}

func (f *fastForward) read(p *facts.Profile) {
	for _, t := range f.unread {
		f.evidence.Learn(t, facts.Examine(t, p))
	}
	f.unread = nil
}

// mostDoubtful returns the index of the run that should be repeated first, or -1 if the evidence validates all.
func (f *fastForward) mostDoubtful(traces []*trace.Trace, p *facts.Profile) int {
	chosen, greatest := -1, time.Duration(-1)
	for i, t := range traces {
		if t == nil || len(t.FastForwards) == 0 {
			continue
		}
		f.read(p)
		if doubt, excess := f.evidence.Doubt(t); doubt != "" && excess > greatest {
			chosen, greatest = i, excess
		}
	}
	return chosen
}

// validate replaces the fast-forwarded runs of a batch by exact runs, until the evidence validates those that are left.
// It also updates the batch's tasks.
func (r *Runner) validate(ctx context.Context, jobs []search.Job, b Batch, traces []*trace.Trace) {
	f := &r.fastForward
	for i, t := range traces {
		if t != nil {
			f.collect(jobs[i].Plan, t)
		}
	}
	defer r.intend(func() []Task { return f.doubtfulTasks(b.Tasks, traces) })()
	for i := f.mostDoubtful(traces, b.Profile); i >= 0; i = f.mostDoubtful(traces, b.Profile) {
		f.repeated++
		b.Tasks[i].Setting.FastForward = nil
		traces[i] = r.execute(ctx, Batch{Tasks: b.Tasks[i : i+1], Profile: b.Profile, Deadline: b.Deadline})[0]
		if traces[i] != nil {
			f.collect(jobs[i].Plan, traces[i])
		}
	}
	for i, t := range traces {
		if t == nil || len(t.FastForwards) == 0 {
			continue
		}
		f.kept++
		if f.sample.trace == nil || len(t.FastForwards) > len(f.sample.trace.FastForwards) {
			f.sample.job, f.sample.trace = jobs[i], t
		}
	}
}

// verifyFastForward compares one fast-forwarded run with its exact run. If they differ, it ends all fast-forwarding and
// returns [search.ErrRestart].
func (r *Runner) verifyFastForward(ctx context.Context, p *facts.Profile, deadline time.Time) error {
	f := &r.fastForward
	fast := f.sample.trace
	if fast == nil {
		return nil
	}
	exact := r.execute(ctx, Batch{Tasks: []Task{r.task(f.sample.job, r.uncopied)}, Profile: p, Deadline: deadline})[0]
	if exact == nil || ctx.Err() != nil {
		return search.ErrAbandoned
	}
	f.sample.trace = nil
	if f.evidence.Agree(fast, exact) {
		return nil
	}
	*f, r.stale = fastForward{disabled: true}, staleRuns{}
	r.slow("idle time is not fast-forwarded, because that has changed a run; see docs/accuracy.md#idle-time")
	return search.ErrRestart
}
