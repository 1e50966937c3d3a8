package copies

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// The functions in this file name the tasks that are likely to follow. They are called only with several cores, so
// they must change nothing on which a later task depends.

// Expect implements [search.Forecaster].
func (r *Runner) Expect(forecast func() search.Forecast) { r.forecast = forecast }

// intend makes the tasks that a function returns come first in the forecast, until the result is called.
func (r *Runner) intend(tasks func() []Task) (end func()) {
	r.intended = tasks
	return func() { r.intended = nil }
}

// withNext adds to a batch the tasks that are likely to follow it.
func (r *Runner) withNext(b Batch) Batch {
	if !r.looksAhead {
		return b
	}
	if r.intended != nil {
		b.Next = r.intended()
	}
	if r.forecast == nil {
		return b
	}
	forecast := r.forecast()
	for i, j := range forecast.Jobs {
		task := r.task(j, r.uncopied)
		if r.fastForward.allows(j) {
			task.Setting.FastForward = r.fastForward.evidence.Rules()
		}
		if i == 0 && forecast.WarmsUp && !r.uncopied.Workers {
			b.WarmUp = &task
		}
		b.Next = append(b.Next, task)
	}
	b.Next = append(b.Next, r.comparisonTasks(b.Profile, forecast.Pass)...)
	return b
}

// lastProbe returns the run with which [Runner.Calibrate] ends, if the copies are faithful.
func (r *Runner) lastProbe(onTime comparison) []Task {
	shift := clockShifts[len(clockShifts)-1]
	if r.uncopied.LateWorkers {
		onTime.checkShift = shift
		return []Task{onTime.fingerprinted(false, r.uncopied)}
	}
	return []Task{r.clockProbe(onTime.profile, onTime.plan, shift).fingerprinted(false, r.uncopied)}
}

// comparisonTasks returns the runs with which [Runner.VerifyPass] begins each comparison.
func (r *Runner) comparisonTasks(p *facts.Profile, plans []plan.Plan) (tasks []Task) {
	if !r.hasCopied || r.uncopied == runner.NoCopies {
		return nil
	}
	for _, c := range r.passComparisons(p, plans) {
		tasks = append(tasks, c.fingerprinted(true, r.uncopied), c.fingerprinted(false, r.uncopied))
	}
	return tasks
}

// passTasks returns the runs of [Runner.VerifyPass], if no shortcut has changed anything.
func (r *Runner) passTasks(p *facts.Profile, plans []plan.Plan) []Task {
	runs, late := r.staleSample()
	return slices.Concat(r.comparisonTasks(p, plans), r.shiftedTasks(p, runs), r.onTimeTasks(late))
}

// doubtfulTasks returns the exact runs that may replace the fast-forwarded runs of a batch.
func (f *fastForward) doubtfulTasks(tasks []Task, traces []*trace.Trace) (exact []Task) {
	for i, t := range traces {
		if t == nil {
			continue
		}
		if doubt, _ := f.evidence.Doubt(t); doubt != "" {
			task := tasks[i]
			task.Setting.FastForward = nil
			exact = append(exact, task)
		}
	}
	return exact
}
