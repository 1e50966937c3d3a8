package copies

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/idle"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A copy that starts later than its original is stale: it remembers any time of day that the original read
// during startup. The outdated time may matter only after a fault, as when a worker takes over a job that
// seems to have been claimed long ago. So such runs are repeated with originals whose clock is far ahead
// instead of slightly behind. If both runs make the same requests with the same verdict, so would a run with
// the correct time, which lies in between, unless the program looks for a window of time. So one run for each order
// of magnitude by which a worker is late is also repeated with fresh late workers.

// staleRuns has one run for each situation that a stale copy has met.
type staleRuns struct {
	seen map[situation]bool
	runs []staleRun
	// late has one run for each situation and each lateness of a worker.
	seenLate map[lateSituation]bool
	late     []staleRun
	// all has every run with a stale copy.
	all []staleRun
	// hasWorker is true once a worker has been stale.
	hasWorker bool
}

type staleRun struct {
	plan   plan.Plan
	course [sha256.Size]byte
	// fastForward has the run's rules, without which a repetition would take another course.
	fastForward *idle.Rules
	// met has the run's situations, and magnitude is as in [lateSituation].
	met       []situation
	magnitude int
}

// situation is a state that a stale copy has observed: a reply to a request, or a worker's writes so far.
type situation struct {
	site, reply trace.Hash
	// progress is a hash of a worker's writes. It substitutes for the contents of files and for the check's
	// replies, which a trace does not record.
	progress trace.Hash
	byCheck  bool
}

// lateSituation is a situation of a worker that has started about 4 to the power of magnitude seconds late.
type lateSituation struct {
	situation
	magnitude int
}

// latenessOf returns the magnitude of the latest stale worker's start, or 0 if that is less than a second.
func latenessOf(t *trace.Trace) (magnitude int) {
	for i := range t.Events {
		if e := &t.Events[i]; e.Does(trace.Start) && slices.Contains(t.StaleWorkers, e.Worker) {
			magnitude = (bits.Len64(uint64(e.At/time.Second)) + 1) / 2
		}
	}
	return magnitude
}

func (s *staleRuns) collect(task Task, t *trace.Trace) {
	if !t.StaleCheck && len(t.StaleWorkers) == 0 {
		return
	}
	if s.seen == nil {
		s.seen, s.seenLate = map[situation]bool{}, map[lateSituation]bool{}
	}
	s.hasWorker = s.hasWorker || len(t.StaleWorkers) > 0
	known, knownLate, magnitude := len(s.seen), len(s.seenLate), latenessOf(t)
	run := staleRun{task.Plan, courseOf(t), task.Setting.FastForward, situations(t), magnitude}
	s.all = append(s.all, run)
	for _, met := range run.met {
		s.seen[met] = true
		if magnitude > 0 && !met.byCheck {
			s.seenLate[lateSituation{met, magnitude}] = true
		}
	}
	if len(s.seen) > known {
		s.runs = append(s.runs, run)
	}
	if len(s.seenLate) > knownLate {
		s.late = append(s.late, run)
	}
}

// situations returns what the stale copies of a run have found.
func situations(t *trace.Trace) (all []situation) {
	// maxWrites bounds the number of situations if all writes differ.
	const maxWrites = 64
	writes := map[int][]string{} // the different writes of each worker
	addProgress := func(byCheck bool) {
		for _, made := range writes {
			all = append(all, situation{progress: trace.HashOf(fmt.Sprint(made)), byCheck: byCheck})
		}
	}
	hasUsedFile := false
	for i := range t.Events {
		e := &t.Events[i]
		if e.IsRequest() && slices.Contains(t.StaleWorkers, e.Worker) {
			all = append(all, situation{site: e.Site, reply: e.ReplyShape})
			if e.Kind == trace.File && !hasUsedFile {
				hasUsedFile = true
				addProgress(false)
			}
		}
		if !e.Write || len(writes[e.Worker]) == maxWrites {
			continue
		}
		if write := fmt.Sprint(e.Shape, e.Line); !slices.Contains(writes[e.Worker], write) {
			writes[e.Worker] = append(writes[e.Worker], write)
		}
	}
	if t.StaleCheck {
		addProgress(true)
	}
	return all
}

// courseOf hashes a run's verdict and its sequence of requests, without their times and values.
func courseOf(t *trace.Trace) [sha256.Size]byte {
	course := fmt.Appendln(nil, t.IsBroken(), t.Unknown != "", t.Error != "")
	for i := range t.Events {
		if e := &t.Events[i]; e.IsRequest() {
			course = fmt.Appendln(course, e.Worker, e.Site, e.Write)
		}
	}
	return sha256.Sum256(course)
}

// verifyStaleRuns returns [search.ErrRestart] if an old clock may have decided a run.
func (r *Runner) verifyStaleRuns(ctx context.Context, p *facts.Profile, deadline time.Time) error {
	batch := Batch{Profile: p, Deadline: deadline}
	runs, late := r.staleSample()
	batch.Tasks = r.shiftedTasks(p, runs)
	differing, err := r.repeat(ctx, batch, runs)
	if err != nil {
		return err
	}
	// The shifted date alone may explain the difference, so compare with fresh runs at the same dates.
	// If the stale clock is the cause, one of the two shifts differs from its fresh run.
	for _, suspect := range differing {
		for _, shift := range clockShifts {
			if err := r.verify(ctx, r.clockProbe(p, suspect, shift)); err != nil {
				return err
			}
		}
	}
	batch.Tasks = r.onTimeTasks(late)
	differing, err = r.repeat(ctx, batch, late)
	for _, suspect := range differing {
		if err := r.Verify(ctx, p, suspect); err != nil {
			return err
		}
	}
	return err
}

// staleSample returns the runs to repeat with a shifted clock, and the runs to repeat with fresh late workers.
func (r *Runner) staleSample() (runs, late []staleRun) {
	if r.isQuick {
		return r.stale.sample()
	}
	return r.stale.runs, r.stale.late
}

func (r *Runner) shiftedTasks(p *facts.Profile, runs []staleRun) []Task {
	return repetitions(runs, func(stale plan.Plan) Task {
		return r.clockProbe(p, stale, -clockShift).task(false, r.uncopied)
	})
}

func (r *Runner) onTimeTasks(runs []staleRun) []Task {
	onTime := r.uncopied
	onTime.LateWorkers = true
	return repetitions(runs, func(stale plan.Plan) Task { return r.task(search.Job{Plan: stale}, onTime) })
}

// repetitions returns a task for the plan of each run.
func repetitions(runs []staleRun, taskFor func(plan.Plan) Task) (tasks []Task) {
	for _, run := range runs {
		task := taskFor(run.plan)
		task.Setting.FastForward = run.fastForward
		tasks = append(tasks, task)
	}
	return tasks
}

// repeat runs the repetitions of some runs, and returns the plans that then take another course.
func (r *Runner) repeat(ctx context.Context, b Batch, runs []staleRun) (differing []plan.Plan, _ error) {
	for i, t := range r.executor.Execute(ctx, r.withNext(b)) {
		if t == nil {
			return nil, search.ErrAbandoned
		}
		if courseOf(t) != runs[i].course {
			differing = append(differing, runs[i].plan)
		}
	}
	return differing, nil
}

// clockProbe returns a comparison in which a run is ahead of the originals of its stale copies by shift.
func (r *Runner) clockProbe(p *facts.Profile, probed plan.Plan, shift time.Duration) *comparison {
	c := &comparison{runner: r, profile: p, plan: probed}
	if r.uncopied.LateWorkers { // only the check can be stale
		c.checkShift = -shift
	} else {
		c.shift = shift
	}
	return c
}
