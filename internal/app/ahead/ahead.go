// Package ahead schedules the jobs of a search on the machine's cores. A search mostly asks for one job at a time, so
// the other cores run the jobs that it expects to ask for later. This is speculative execution: the result of such a
// guess counts only if the search asks for a job with the same key. A wrong guess costs only CPU time.
package ahead

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

const (
	// maxWarmWorkers bounds the workers that are started before any job needs them.
	maxWarmWorkers = 8
	// maxOutdated bounds the results that are kept although the search no longer expects to ask for them.
	maxOutdated = 16
)

// Job is one run.
type Job struct {
	// Key is equal only for jobs whose workers get the same input.
	Key string
	// Run returns nil if ctx has prevented the run. It uses an idle worker, or else starts one.
	Run func(ctx context.Context) *trace.Trace
}

// Batch is what a search asks for at once.
type Batch struct {
	Jobs []Job
	// Next are the jobs that are likely to follow, the most urgent first. They replace those of the previous batch.
	Next []Job
	// WarmUp, if not nil, is run on the cores that have no worker yet, so that later jobs find their originals.
	WarmUp *Job
	// IsExclusive is true if runs share data, so that only one can happen at a time.
	IsExclusive bool
	// Deadline, if set, is when no further one of the Jobs starts.
	Deadline time.Time
	// Done, if set, is called after each of the Jobs that was run, one at a time.
	Done func()
}

// Config has the limits of a [Scheduler].
type Config struct {
	// Cores is how many jobs may run at once.
	Cores int
	// Deadline, if set, is when no further guess starts.
	Deadline time.Time
	// Memory returns how many more bytes the processes can use. If it is nil, nothing runs ahead.
	Memory func() int64
}

// Scheduler runs batches, one after the other. It must be stopped if it may run jobs ahead.
type Scheduler struct {
	Config

	mu sync.Mutex
	// queue has the runs that the search waits for, and that have not started.
	queue []*run
	// guesses has the runs that the search has not asked for, in any state. The expected ones come first.
	guesses []*run
	// wasAsked has the keys of all batches. A search that asks twice wants two runs, but it seldom does.
	wasAsked map[string]bool
	// running counts the runs in progress. Its peak is workers.
	running, workers int
	isExclusive      bool
	memory           memoryUse
	// hasGuessed is true once a guess has started, and isStopped if none may start any more.
	hasGuessed, isStopped bool
}

// run is a job on its way through the scheduler.
type run struct {
	Job
	ctx      context.Context
	cancel   context.CancelFunc
	deadline time.Time
	// isWarmUp is true if nobody wants the trace, and ranAhead if the run has started as a guess.
	isWarmUp, ranAhead bool
	hasStarted         bool
	// trace is set when done is closed.
	trace *trace.Trace
	done  chan struct{}
}

func newRun(ctx context.Context, j Job, deadline time.Time) *run {
	r := &run{Job: j, deadline: deadline, done: make(chan struct{})}
	r.ctx, r.cancel = context.WithCancel(ctx)
	return r
}

func (r *run) isRunning() bool {
	select {
	case <-r.done:
		return false
	default:
		return r.hasStarted
	}
}

func (r *run) isTooLate() bool {
	isLate := !r.deadline.IsZero() && !time.Now().Before(r.deadline)
	return isLate || r.ctx.Err() != nil
}

// New returns a scheduler.
func New(c Config) *Scheduler {
	s := &Scheduler{Config: c, wasAsked: map[string]bool{}, isStopped: c.Memory == nil || c.Cores < 2}
	if !s.isStopped {
		s.memory = newMemoryUse(c.Memory())
	}
	return s
}

// Run returns the trace of each job. A trace is nil if the deadline or ctx has prevented its run.
func (s *Scheduler) Run(ctx context.Context, b Batch) []*trace.Trace {
	if b.IsExclusive {
		s.discardGuesses()
		b.Next, b.WarmUp = nil, nil
	}
	runs, isBesideGuesses := s.submit(ctx, b)
	traces := make([]*trace.Trace, len(runs))
	for i, r := range runs {
		t := s.wait(r)
		// Runs that turn out to share a file may have disturbed each other, so a guess must not have been among them.
		sharesFile := t != nil && len(t.Files) > 0 && isBesideGuesses
		if sharesFile {
			s.Stop()
		}
		// A guess may have failed only for lack of memory.
		hasFailedAhead := t != nil && t.Error != "" && r.ranAhead
		if sharesFile || hasFailedAhead {
			t = s.repeat(ctx, r.Job, b.Deadline)
		}
		traces[i] = t
		if t != nil && b.Done != nil {
			b.Done()
		}
	}
	return traces
}

// submit returns the runs of a batch, and reports whether guesses may run beside them.
func (s *Scheduler) submit(ctx context.Context, b Batch) (runs []*run, isBesideGuesses bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isExclusive = b.IsExclusive
	for _, j := range b.Jobs {
		r := s.takeGuess(j.Key)
		if r == nil || !r.hasStarted {
			r = newRun(ctx, j, b.Deadline)
			s.queue = append(s.queue, r)
		}
		s.wasAsked[j.Key] = true
		runs = append(runs, r)
	}
	if !s.isStopped {
		s.expect(ctx, b)
	}
	s.dispatch()
	return runs, s.hasGuessed && !s.isStopped && !b.IsExclusive
}

func (s *Scheduler) repeat(ctx context.Context, j Job, deadline time.Time) *trace.Trace {
	r := newRun(ctx, j, deadline)
	s.mu.Lock()
	s.queue = append(s.queue, r)
	s.dispatch()
	s.mu.Unlock()
	return s.wait(r)
}

// takeGuess removes the guess with a key, and returns it or nil. The caller holds the mutex.
func (s *Scheduler) takeGuess(key string) *run {
	i := slices.IndexFunc(s.guesses, func(r *run) bool { return r.Key == key && !r.isWarmUp })
	if i < 0 {
		return nil
	}
	r := s.guesses[i]
	s.guesses = slices.Delete(s.guesses, i, i+1)
	if !r.hasStarted {
		r.cancel()
	}
	return r
}

// expect replaces the guesses that have not started. The caller holds the mutex.
func (s *Scheduler) expect(ctx context.Context, b Batch) {
	var expected []*run
	for _, j := range b.Next {
		isListed := slices.ContainsFunc(expected, func(r *run) bool { return r.Key == j.Key })
		if isListed || s.wasAsked[j.Key] {
			continue
		}
		r := s.takeGuess(j.Key)
		if r == nil || !r.hasStarted {
			r = newRun(ctx, j, s.Deadline)
		}
		expected = append(expected, r)
	}
	for n := s.workers; b.WarmUp != nil && n < min(s.Cores, maxWarmWorkers); n++ {
		r := newRun(ctx, *b.WarmUp, s.Deadline)
		r.isWarmUp = true
		expected = append(expected, r)
	}
	// An outdated guess runs to its end, because an interrupt would cost its worker's originals.
	kept := 0
	for _, r := range s.guesses {
		switch {
		case r.isRunning():
			expected = append(expected, r)
		case r.hasStarted && !r.isWarmUp && kept < maxOutdated:
			expected = append(expected, r)
			kept++
		default:
			r.cancel()
		}
	}
	s.guesses = expected
}

// dispatch starts runs on the idle cores. The caller holds the mutex.
func (s *Scheduler) dispatch() {
	cores := s.Cores
	if s.isExclusive {
		cores = 1
	}
	for len(s.queue) > 0 && s.running < cores {
		r := s.queue[0]
		s.queue = s.queue[1:]
		if r.isTooLate() {
			r.cancel()
			close(r.done)
			continue
		}
		s.start(r)
	}
	for _, r := range s.guesses {
		if !r.hasStarted && s.running < cores && s.mayGuess(r) {
			r.ranAhead, s.hasGuessed = true, true
			s.start(r)
		}
	}
}

// mayGuess reports whether a guess may have an idle core. One core is kept for what the search asks for next, so that
// no guess holds it up. The caller holds the mutex.
func (s *Scheduler) mayGuess(r *run) bool {
	runningGuesses := 0
	for _, other := range s.guesses {
		if other.isRunning() {
			runningGuesses++
		}
	}
	if r.isTooLate() || runningGuesses >= s.Cores-1 {
		return false
	}
	if hasIdleWorker := s.running < s.workers; hasIdleWorker {
		return !r.isWarmUp && runningGuesses < s.workers-1
	}
	if r.isWarmUp && s.workers >= maxWarmWorkers {
		return false
	}
	return s.memory.hasRoom(s.workers, s.Memory())
}

// start executes a run in the background. Its owner is whoever waits for done. The caller holds the mutex.
func (s *Scheduler) start(r *run) {
	r.hasStarted = true
	s.running++
	s.workers = max(s.workers, s.running)
	go func() {
		defer r.cancel()
		r.trace = r.Run(r.ctx)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.running--
		close(r.done)
		s.dispatch()
	}()
}

// wait returns the trace of a run. Meanwhile it measures the memory that the workers need.
func (s *Scheduler) wait(r *run) *trace.Trace {
	const sampleInterval = 200 * time.Millisecond
	if s.isStopped {
		<-r.done
		return r.trace
	}
	samples := time.NewTicker(sampleInterval)
	defer samples.Stop()
	for {
		select {
		case <-r.done:
			return r.trace
		case <-samples.C:
			available := s.Memory()
			s.mu.Lock()
			s.memory.add(s.workers, available)
			s.mu.Unlock()
		}
	}
}

// discardGuesses interrupts the runs that the search has not asked for, and waits for them.
func (s *Scheduler) discardGuesses() {
	s.mu.Lock()
	guesses := s.guesses
	s.guesses = nil
	s.mu.Unlock()
	for _, r := range guesses {
		r.cancel()
	}
	for _, r := range guesses {
		if r.hasStarted {
			<-r.done
		}
	}
}

// Stop ends all guesses, and starts no further one. It must not be called beside [Scheduler.Run].
func (s *Scheduler) Stop() {
	s.isStopped = true
	s.discardGuesses()
}
