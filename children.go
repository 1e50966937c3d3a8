package holdfast

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/holdfast-io/holdfast/campaign/demonstrate"
	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// call is one call of [Test] or its like, as a child is told which of them it serves.
type call struct {
	// Test is the name of the test, and Number counts its calls from 1.
	Test   string `json:"test"`
	Number int    `json:"number"`
	// Dir is where the children leave what their parent needs.
	Dir string `json:"dir"`
}

// childVariable has the call that a child serves, as JSON.
const childVariable = "HOLDFAST_TEST_CHILD"

// Names under which the parent asks for the lock: as it is, and in the run that finds
// out what it can do.
const (
	lockName  = "lock-under-test"
	trialName = "trial"
	// lastingName is the same, and the contexts of calls never end.
	lastingName = "trial-without-end"
)

// crew are the processes that play the runs of one call: this test binary, started
// again with that test alone. What a lock carries over from run to run, a panic or an
// os.Exit costs one run there, and not the test:
//
//	go test    starts  orders.test -test.run=^TestLocker$       TestMain, TestLocker, Test
//	Test       starts  orders.test -test.run=^TestLocker$ ...   TestMain, TestLocker, Test: serves
type crew struct {
	call
	seats  chan *runs.Seat
	ctx    context.Context
	cancel context.CancelFunc
	remove func() error
	places atomic.Int32 // seats that are not given up

	// here plays the runs of this process.
	here runs.Kit
	// habits are the suspicions that the trial raised, and that harmed nobody.
	habits string
	// idle is why no child serves, so that this process plays the runs.
	idle atomic.Pointer[error]

	mu    sync.Mutex
	texts map[*scenarios.Scenario]string
	tasks map[store.Job]*task
	work  sync.WaitGroup
}

// task is a run that is played, or will be.
type task struct {
	done    chan struct{} // closed when it was played
	run     reports.Run
	history *history.History
	err     error
}

// cores are what the children of all tests share.
var cores = make(chan struct{}, runtime.GOMAXPROCS(0))

// hire makes the crew of a call. Its processes start when there is something to play.
func hire(c call, lock impl.Spec) (*crew, error) {
	dir, remove, err := runs.Kit{}.Scratch()
	if err != nil {
		return nil, err
	}
	c.Dir = dir
	w := &crew{call: c, here: settling(), remove: remove, seats: make(chan *runs.Seat, cap(cores)), texts: map[*scenarios.Scenario]string{}, tasks: map[store.Job]*task{}}
	w.places.Store(int32(cap(cores)))
	w.ctx, w.cancel = context.WithCancel(context.Background())
	for i := range cap(cores) {
		histories := filepath.Join(dir, fmt.Sprint(i))
		if err := os.Mkdir(histories, 0o755); err != nil {
			return nil, errors.Join(err, remove())
		}
		w.seats <- &runs.Seat{Runner: runs.Runner{Kit: runs.Of(lock), Histories: histories, Child: w.command}}
	}
	return w, nil
}

// errAsked is why runs are played in this process where somebody asked for it.
var errAsked = errors.New(processVariable + " is set, or the coverage of the lock is counted")

// alone is a crew without children.
func alone() *crew {
	w := &crew{here: settling()}
	w.idle.Store(&errAsked)
	return w
}

// settling is the kit of one lock whose suspicions are tried.
func settling() runs.Kit { return runs.Kit{Settle: demonstrate.Settle} }

// dismiss ends the processes, and removes what they have left.
func (w *crew) dismiss() error {
	w.cancel()
	w.work.Wait()
	var leaving sync.WaitGroup
	for range len(w.seats) {
		seat := <-w.seats
		leaving.Go(seat.End)
	}
	leaving.Wait()
	return errors.Join(w.consult(), w.remove())
}

// stays is why the runs are played in this process; nil where they are not.
func (w *crew) stays() error {
	if w == nil {
		return errAsked
	}
	if err := w.idle.Load(); err != nil {
		return *err
	}
	return nil
}

// play plays a scenario. The history is there where the run is not as expected, and of
// every trial.
func (w *crew) play(s *scenarios.Scenario, e impl.Spec, j store.Job) (reports.Run, *history.History) {
	if w == nil {
		w = alone()
	}
	if w.stays() != nil {
		return w.here.PlayScenario(context.Background(), s, e, j)
	}
	j, err := w.jobOf(s, e, j)
	if err != nil {
		return runs.Failed(j, err), nil
	}
	t := w.begin(j)
	<-t.done
	w.mu.Lock()
	delete(w.tasks, j) // who asks again wants another run
	w.mu.Unlock()
	switch {
	case errors.Is(t.err, runs.ErrNoChild):
		w.idle.Store(&t.err)
		return w.play(s, e, j)
	case t.err != nil:
		return runs.Failed(j, t.err), nil
	}
	return t.run, t.history
}

// jobOf is a job with the text of its scenario: no file has it as it is played.
func (w *crew) jobOf(s *scenarios.Scenario, e impl.Spec, j store.Job) (store.Job, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	text, known := w.texts[s]
	if !known {
		named := *s
		named.Locks = []string{lockName} // a file has some
		b, err := scenarios.Encode(&named)
		if err != nil {
			return j, err
		}
		text = string(b)
		w.texts[s] = text
	}
	j.Scenario, j.Lock, j.Inline = s.Name, e.Name, text
	return j, nil
}

// foresee has a run begun that somebody will ask for. Nobody foresees more than the [next] few:
// after a failure, or where -run picks one subtest, they are played for nothing.
func (w *crew) foresee(s *scenarios.Scenario, e impl.Spec, j store.Job) {
	if w.stays() != nil {
		return
	}
	if j, err := w.jobOf(s, e, j); err == nil { // or play tells it
		w.begin(j)
	}
}

// next are as many from the head of a list as keep the cores busy while one run is long.
func next[T any](list []T) []T { return list[:min(len(list), 3*cap(cores))] }

// begin has a job played, if it is not yet.
func (w *crew) begin(j store.Job) *task {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t, ok := w.tasks[j]; ok {
		return t
	}
	t := &task{done: make(chan struct{})}
	w.tasks[j] = t
	w.work.Go(func() {
		defer close(t.done)
		t.run, t.history, t.err = w.run(j)
	})
	return t
}

// run plays a job in a child that is free. One that cannot start gives its place up, as
// long as there are others: a TestMain may want something for itself, such as a port.
func (w *crew) run(j store.Job) (reports.Run, *history.History, error) {
	seat := <-w.seats
	if err := w.ctx.Err(); err != nil {
		w.seats <- seat
		return reports.Run{}, nil, err
	}
	seat.Runner.Keep.Root = ""
	if j.Lock != lockName { // a trial has its history looked at, whatever it says
		seat.Runner.Keep.Root = w.Dir
	}
	cores <- struct{}{}
	run, err := seat.Play(w.ctx, j)
	<-cores
	if errors.Is(err, runs.ErrNoChild) && w.places.Add(-1) > 0 {
		return w.run(j)
	}
	if run.Failure == verdict.FailureNotBuilt { // it may have said why to its test
		run.Error += "\n" + logged(seat.LastWords())
	}
	var h *history.History
	if run.History != "" {
		var failed error
		if h, _, failed = store.ReadHistory(run.History); failed != nil {
			run.Error = strings.TrimSpace(run.Error + "\n" + failed.Error())
		}
		run.History = "" // the next run's takes its place
	}
	w.seats <- seat
	return run, h, err
}

// logged is what a test has logged, without what go test says of it.
func logged(words string) string {
	var b strings.Builder
	for line := range strings.Lines(words) {
		if !strings.HasPrefix(line, "=== ") {
			b.WriteString(line)
		}
	}
	return b.String()
}
