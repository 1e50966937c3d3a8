// Package copies avoids repeating a program's startup in most runs. The program is started once, and each
// run continues a copy of that process, which is called the original. The package compares such runs with
// fresh runs, in which every program starts from scratch, and stops copying the programs and databases whose
// copies change a run. It also fast-forwards idle time, wherever exact runs validate that; see package idle.
//
// An original is copied at checkpoints: just before it first uses a connection, a data file or shared memory, and
// after each later stretch that looks like the loading of code. To use a later checkpoint, a run sends the requests
// that the original has sent. If the same replies arrive at the same times, a copy takes over the connections.
// Otherwise, as after a fault during the startup, the run begins again from the previous checkpoint.
//
// A server is copied together with its temporary directory. A startup that rewrites another file unchanged is no
// obstacle, if the program names that file by an absolute path.
//
// A copy remembers what its original has computed, such as the date. So the comparisons also shift the clock, and
// start workers late. They ignore opaque IDs, and the order of a worker's requests within 20 ms, because those differ
// between two fresh starts too. They do not ignore them if the copy may remember a wrong time.
//
// Some further shortcuts would be unsound:
//
//   - Comparing copies with each other, and not with a fresh start. A program that names its lock after the time of
//     its start does the same in all copies.
//   - One original for several workers. They would share the IDs that a library draws at startup, so a reentrant lock
//     would admit them all.
//   - One original for all cores. Parallel runs need different values of $HOLDFAST_DIR, which a program has read
//     before it is copied.
//   - Replaying the part of a run before its fault from a recording. The worker would skip its writes to files.
package copies

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Task is a plan with the setting in which it runs.
type Task struct {
	Plan    plan.Plan
	Setting runner.Setting
}

// Batch is like [search.Batch], with tasks in place of jobs.
type Batch struct {
	Tasks    []Task
	Profile  *facts.Profile
	Deadline time.Time
	Done     func()
	// Next are the tasks that are likely to follow, the most urgent first. The executor may run them already.
	Next []Task
	// WarmUp, if not nil, starts the originals that many later tasks will need.
	WarmUp *Task
}

// Executor runs tasks as they are.
type Executor interface {
	// Execute returns the trace of each task. A trace is nil if the deadline or ctx has prevented its run.
	Execute(ctx context.Context, b Batch) []*trace.Trace
}

// Runner runs the jobs of a search with the copies that have proven faithful.
type Runner struct {
	executor Executor
	// uncopied grows when copies are seen to differ from fresh starts.
	uncopied runner.Uncopied
	// disabled is true if the user has turned all copies off.
	disabled bool
	isQuick  bool
	stale    staleRuns
	slow     func(reason string)
	// fastForward is the other shortcut.
	fastForward fastForward
	// alone is the latest fresh run before the calibration, which can stand in for a run of a comparison.
	alone struct {
		plan  plan.Plan
		trace *trace.Trace
	}
	// isCalibrated is true once [Runner.Calibrate] has begun, and hasCopied after the first run with a copy.
	isCalibrated, hasCopied bool
	// programs are those of the runs so far.
	programs []string
	// reportedSlowStart is true once the slow start of a worker has been reported.
	reportedSlowStart bool
	// looksAhead is as in [Config]. forecast is the search's, and intended returns the runner's own next tasks. Both
	// may be nil.
	looksAhead bool
	forecast   func() search.Forecast
	intended   func() []Task
}

var (
	_ search.Shortcuts  = (*Runner)(nil)
	_ search.Forecaster = (*Runner)(nil)
)

// Config configures a [Runner].
type Config struct {
	// Disabled makes every program start afresh in every run.
	Disabled bool
	// Exact fast-forwards no run.
	Exact bool
	// Cloned is true if each worker process has clones of the real databases.
	Cloned bool
	// Quick repeats only a sample of the runs with stale copies.
	Quick bool
	// LooksAhead fills in [Batch.Next] and [Batch.WarmUp].
	LooksAhead bool
	// Slow, if set, is called with each reason why the runs are slower than they could be.
	Slow func(reason string)
}

// New returns a runner that copies as much as the configuration allows.
func New(executor Executor, c Config) *Runner {
	r := &Runner{executor: executor, disabled: c.Disabled, isQuick: c.Quick, slow: c.Slow, looksAhead: c.LooksAhead}
	r.uncopied.Databases, r.fastForward.disabled = !c.Cloned, c.Exact
	if c.Disabled {
		r.uncopied = runner.NoCopies
	}
	if r.slow == nil {
		r.slow = func(string) {}
	}
	return r
}

// Run implements [search.Runner].
func (r *Runner) Run(ctx context.Context, b search.Batch) []*trace.Trace {
	if programs := slices.Sorted(maps.Keys(b.Profile.Workload)); !slices.Equal(programs, r.programs) {
		r.beginWith(programs)
	}
	batch := Batch{Profile: b.Profile, Deadline: b.Deadline, Done: b.Done}
	for _, j := range b.Jobs {
		task := r.task(j, r.uncopied)
		task.Setting.FastForward = r.fastForward.rules(j, b.Profile)
		batch.Tasks = append(batch.Tasks, task)
	}
	isKept := !r.isCalibrated && !r.disabled && b.Jobs[0].Fresh
	if isKept {
		batch.Tasks[0].Setting.Fingerprinted, batch.Tasks[0].Setting.Compared = true, true
	}
	traces := r.execute(ctx, batch)
	r.validate(ctx, b.Jobs, batch, traces)
	if isKept {
		r.alone.plan, r.alone.trace = b.Jobs[0].Plan, traces[0]
	}
	for i, t := range traces {
		if t != nil && t.Unknown == "" && t.Error == "" && t.Experiment.IsZero() {
			r.stale.collect(batch.Tasks[i], t)
		}
	}
	return traces
}

// beginWith forgets the runs of other programs, which validate no further run.
func (r *Runner) beginWith(programs []string) {
	r.programs, r.isCalibrated = programs, false
	r.stale, r.fastForward = staleRuns{}, fastForward{disabled: r.fastForward.disabled}
}

// task returns the task for a job, given what may not be copied. A fresh run uses the user's own databases.
func (r *Runner) task(j search.Job, u runner.Uncopied) Task {
	u.Databases = u.Databases || j.Fresh
	setting := runner.Setting{
		Fresh: j.Fresh || r.disabled, Locate: j.Locate, Reseeded: j.Reseeded, Experiment: j.Experiment,
		Uncopied: u, Cloned: !u.Databases,
	}
	if j.Shifted {
		setting.Shift = clockShift
	}
	return Task{j.Plan, setting}
}

func (r *Runner) execute(ctx context.Context, b Batch) []*trace.Trace {
	traces := r.executor.Execute(ctx, r.withNext(b))
	for _, t := range traces {
		r.hasCopied = r.hasCopied || (t != nil && t.Copied)
		if t != nil && t.Slow != "" && !r.reportedSlowStart {
			r.reportedSlowStart = true
			r.slow(t.Slow + "; see " + manualFor(b.Profile.Workload))
		}
	}
	return traces
}

func manualFor(w trace.Workload) string {
	if w.Serves() {
		return "docs/limits.md#copies-of-a-service"
	}
	return "docs/limits.md#copies-of-an-application"
}
