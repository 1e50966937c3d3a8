package gate

import (
	"context"
	"iter"
	"runtime"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/scenarios/draw"
)

// Progress is all that a gate remembers of the random runs that it has executed. Its size does not depend on their
// number. A gate that starts from it ends as if it had not been interrupted.
type Progress struct {
	// Tests are indexed by [Job.Index].
	Tests    map[int]*TestProgress `json:"tests"`
	Examples []*Example            `json:"examples"`
}

// TestProgress is the progress of one job.
type TestProgress struct {
	// Next is the position of the first run that has not been started. Unfinished lists the earlier runs that have
	// no result, or have failed.
	Next       int          `json:"next"`
	Unfinished []int        `json:"unfinished,omitempty"`
	Totals     judge.Totals `json:"totals"`
}

// Done returns the number of runs that need not be executed again.
func (p *Progress) Done() (n int) {
	for _, t := range p.Tests {
		n += t.Next - len(t.Unfinished)
	}
	return n
}

// soak executes the random tests of a gate, a batch of runs at a time.
type soak struct {
	Gate
	jobs []Job
	*keeper
	tests map[int]*TestProgress
	saved time.Time
}

const (
	// A simulated batch has runsPerCore runs for each core, up to largestBatch. On real servers a run takes seconds,
	// and mostly waits.
	runsPerCore  = 64
	largestBatch = 256
	realBatch    = 16
	// saveEvery is the least time between two calls of [Gate.Save], apart from the last.
	saveEvery = 3 * time.Second
)

func (g Gate) newSoak(jobs []Job) *soak {
	s := &soak{Gate: g, jobs: jobs, tests: map[int]*TestProgress{}}
	s.keeper = newKeeper(g.Runner.Root, jobs, g.Mode != judge.ModeRandom)
	s.Runner.Pages = runs.PagesNever // most runs are deleted
	for _, j := range jobs {
		s.tests[j.Index] = &TestProgress{}
	}
	if g.Resume != nil {
		for index, t := range g.Resume.Tests {
			t.Totals.Failed = 0 // those runs are repeated
			s.tests[index] = t
		}
		for _, e := range g.Resume.Examples {
			if !e.HasFailed() {
				s.add(e)
			}
		}
	}
	return s
}

// run executes the tests in turns, so that a budget or an interruption leaves each with a share of its runs.
func (s *soak) run(ctx context.Context) {
	size := min(runsPerCore*runtime.GOMAXPROCS(0), largestBatch)
	if cluster.World(s.Suite.World).Real() {
		size = realBatch
	}
	var batch []*Example
	for e := range s.pending() {
		// A program that does not start needs no whole batch to show that.
		isFirstTurn := e.Part == 1 && !slices.ContainsFunc(batch, func(o *Example) bool { return o.Part > 0 })
		if len(batch) == size || isFirstTurn {
			s.execute(ctx, batch)
			batch = nil
		}
		if s.whyNotRun(ctx, Job{}) != "" {
			break
		}
		batch = append(batch, e)
	}
	s.execute(ctx, batch)
	s.save()
}

// pending yields the runs without a result: one of each test, then the next of each, and so on.
func (s *soak) pending() iter.Seq[*Example] {
	return func(yield func(*Example) bool) {
		type queue struct {
			Job
			next func() (int, draw.Run, bool)
		}
		var queues []queue
		for _, j := range s.jobs {
			next, stop := iter.Pull2(j.portion.runs())
			defer stop()
			queues = append(queues, queue{j, next})
		}
		for len(queues) > 0 {
			var left []queue
			for _, q := range queues {
				part, run, ok := q.next()
				if !ok || s.watcher.cannotStart(q.Job.Job) {
					continue
				}
				t := s.tests[q.Index]
				isDone := part < t.Next && !slices.Contains(t.Unfinished, part)
				if !isDone && !yield(&Example{Index: q.Index, Part: part, Drawn: run}) {
					return
				}
				left = append(left, q)
			}
			queues = left
		}
	}
}

// execute runs a batch, and adds the results in their order.
func (s *soak) execute(ctx context.Context, batch []*Example) {
	var jobs []archive.Job
	for _, e := range batch {
		jobs = append(jobs, s.jobOf(e).Job)
	}
	runner := s.Runner
	runner.KeptBefore = func(i int) *archive.Kept { return s.keptBefore(batch[i]) }
	for i, run := range runner.RunAll(ctx, jobs) {
		e, t := batch[i], s.tests[batch[i].Index]
		if e.Part >= t.Next {
			t.Next, t.Unfinished = e.Part+1, append(t.Unfinished, e.Part)
		}
		if run == nil {
			continue
		}
		e.Run = *run
		if run.Failure == judge.FailureInterrupted {
			if archive.FinishedHistory(s.jobOf(e).Dir(s.root)) == "" { // an earlier result may have kept that run
				s.removeFiles(e)
			}
			continue
		}
		if !e.HasFailed() {
			t.Unfinished = slices.DeleteFunc(t.Unfinished, func(part int) bool { return part == e.Part })
		}
		t.Totals.Add(judge.TotalsOf(*run, e.Drawn.Length))
		if e.Part == 0 && e.HasFailed() && neverStarted(*run) {
			s.watcher.unstartable.Store(jobs[i].Lock, true)
		}
		if s.add(e) {
			s.watcher.see(s.exampleCase(e))
		}
	}
	if time.Since(s.saved) >= saveEvery {
		s.save()
	}
}

// save passes on the progress, and only then deletes the examples that the previous progress refers to.
func (s *soak) save() {
	if s.Save != nil && len(s.jobs) > 0 {
		s.Save(&Progress{Tests: s.tests, Examples: s.examples()})
	}
	s.removeReplaced()
	s.saved = time.Now()
}

func (s *soak) exampleCase(e *Example) judge.Case {
	c := withRun(s.caseOf(s.jobOf(e)), e.Run)
	c.Part, c.Run.Scenario = e.Part, c.Scenario // a run that failed early knows only its path
	return c
}

// cases returns the first run of each test with the totals of all, and the runs that were kept.
func (s *soak) cases(ctx context.Context) (cases []judge.Case) {
	firsts := map[int]judge.Case{}
	for _, e := range s.examples() {
		if c := s.exampleCase(e); e.Part == 0 {
			firsts[e.Index] = c
		} else {
			cases = append(cases, c)
		}
	}
	for _, j := range s.jobs {
		c, wasRun := firsts[j.Index]
		if !wasRun {
			c = s.caseOf(j)
		}
		t := s.tests[j.Index]
		totals := t.Totals
		totals.Missing = j.RandomRuns() - (t.Next - len(t.Unfinished)) - totals.Failed
		if totals.Missing > 0 {
			c.Reason = s.whyNotRun(ctx, j)
		}
		c.Totals, c.Omitted = &totals, slices.Concat(j.omitted, j.Within.Bounds.Omitted(j.TTL))
		s.addFamilies(ctx, &c, j)
		cases = append(cases, c)
	}
	return cases
}

// runRandom runs the jobs that have a random nemesis. It returns their cases, and a function that completes those
// cases in a report: it shrinks the causes, and writes the pages.
func (g Gate) runRandom(ctx context.Context, jobs []Job) (cases []judge.Case, finish func(*judge.Report)) {
	output, cleanUp := g.Runner.Output, func() error { return nil }
	if len(jobs) > 0 && output.Root == "" { // shrinking reads the histories
		var err error
		if g.Runner.Root, cleanUp, err = g.Runner.Executor.Scratch(); err != nil {
			for _, j := range jobs {
				cases = append(cases, withRun(g.caseOf(j), runs.Failed(j.Job, err)))
			}
			return cases, func(*judge.Report) {}
		}
	}
	s := g.newSoak(jobs)
	s.run(ctx)
	return s.cases(ctx), func(r *judge.Report) {
		s.shrinkCauses(ctx, r, output.Root)
		s.writePages(r, output)
		for _, c := range r.Cases {
			if c.IsRandom() && c.Run != nil && output.Root == "" {
				*c.Run = withoutFiles(*c.Run)
			}
		}
		_ = cleanUp() // the next command removes what is left
	}
}
