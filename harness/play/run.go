// Package play plays one run in the world that it is given: it starts the clients
// and the nemesis driver, plays the safety phase, heals everything, plays the
// liveness phase, and gives back the history. It judges nothing.
//
// The phases are in this file and the workload is in client.go, the same in every
// world. What a world has to offer is in world.go.
package play

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/resource/value"
)

// Result is what a run leaves.
type Result struct {
	History *history.History
	// Virtual is how long the run lasted on its own clock, Wall on ours.
	Virtual, Wall time.Duration
	// Leaks are what the lock left running.
	Leaks []string
	// Err is a failure of the run itself: a fault that could not be injected
	// or healed, a world that broke. The history up to then is kept.
	Err error
	// Skipped says why the world could not play the scenario at all.
	Skipped string
	// StoodStill says that it was skipped when it had begun: its goroutines are still there,
	// with whatever they have locked.
	StoodStill bool
	// Callers are the calls that sent the command of a server event, by its index in
	// the history: program counters as of [runtime.Callers], from the client library's
	// Write outwards. An event that no client caused has none.
	Callers map[int][]uintptr
	// Stacks replaces Callers for a lock that is a program of its own: the frames that the
	// program reported, innermost first, each as "file:line function".
	Stacks map[int][]string
}

var (
	// ErrInterrupted says that the run was ended from outside, by Ctrl-C.
	ErrInterrupted = errors.New("interrupted")
	// ErrTooMany says that a run was stopped since its history would fill the memory.
	ErrTooMany = errors.New("the run was stopped")
)

// MostEvents is how many events the history of a run may have. Those of our
// scenarios have some thousands; one event takes up to three kilobytes until it
// is judged and drawn, so this is what a machine with two gigabytes can bear.
// A run that outgrows it is stopped with [ErrTooMany].
const MostEvents = 500_000

// BuildLock begins the error of a lock that refused to be built.
const BuildLock = "build lock"

// ErrNotBuilt is the error of a lock that refused to be built.
var ErrNotBuilt = errors.New(BuildLock)

// Play plays a run in its world.
func Play(ctx context.Context, c Config) *Result {
	c = c.WithDefaults()
	Silence()
	began := time.Now()
	r := &Result{}
	switch why, err := c.World.Missing(ctx, c); {
	case err != nil:
		r.Err = err
	case why != "":
		r.Skipped = why
	default:
		r = c.World.Play(ctx, c)
	}
	if errors.Is(r.Err, cluster.ErrNotSimulated) {
		r = &Result{Skipped: r.Err.Error(), Leaks: r.Leaks}
	}
	r.Wall = time.Since(began)
	r.declareVoid()
	return r
}

// declareVoid notes in the history why nothing follows from it: what clients met
// was the failure of something that is no part of what is tested, and nobody
// knows what they would have done without.
func (r *Result) declareVoid() {
	if r.History != nil && (errors.Is(r.Err, cluster.ErrLost) || errors.Is(r.Err, value.ErrStore)) {
		r.History.Header.Void = r.Err.Error()
	}
}

// Run is one run under way.
type Run struct {
	Config
	Header history.Header
	// Recorder keeps the history; Clock is nanoseconds since the start of the run.
	Recorder *history.Recorder
	Clock    func() int64
	// Resource is the door to the protected value.
	Resource *Resource

	stage      Stage
	driver     *nemesis.Driver
	live       *liveness
	promotions atomic.Int64
}

// NewRun begins the history of a run. Failed is told of the first error of the
// resource's store, and may be nil.
func NewRun(c Config, clock func() int64, store Store, failed func(error)) *Run {
	r := &Run{Config: c, Header: c.header(c.Nodes(), store), Recorder: history.NewRecorder(clock), Clock: clock}
	r.Recorder.SetHeader(r.Header)
	r.Resource = NewResource(store, r.record, failed)
	return r
}

// Play plays the phases of the run on a stage, and closes it.
func (r *Run) Play(ctx context.Context, s Stage) *Result {
	r.stage = s
	r.Recorder.SetHeader(r.Header)
	r.driver = nemesis.NewDriver(r.Plan(), s, r.TTL, r.record)
	r.live = newLiveness(s.Clients())
	r.Recorder.Observe(r.live.observe)
	r.Recorder.Observe(r.driver.Observe)

	res := &Result{}
	if err := s.Begin(r.driver.Start); err != nil {
		res.Err = errors.Join(err, r.driver.HealAll(), s.Close()) // no fault may strike a closed world
		return res
	}
	ended := s.Sleep(r.Scenario.Length.Of(r.TTL))
	if r.Scenario.Final.Heal {
		// What goes wrong here is told once, by the last call below.
		if healed := r.driver.HealAll(); healed == nil && !ended {
			ended, res.Err = r.settle(ctx)
		}
	}
	res.Leaks = s.Finish(ended || res.Err != nil)
	res.Err = errors.Join(res.Err, r.driver.HealAll()) // what had no final phase
	r.unfired(append(r.driver.Unfired(), s.Pending()...))
	// Causes come before what they lead to.
	res.Err = errors.Join(s.End(ctx, res.Err == nil && !ended), res.Err)
	res.Virtual = time.Duration(r.Clock())
	r.Recorder.SetHeader(r.Header)
	res.History = r.Recorder.Finish()
	if ctx.Err() != nil {
		res.Err = errors.Join(res.Err, ErrInterrupted)
	}
	res.Err = errors.Join(res.Err, s.Close())
	return res
}

func (r *Run) record(ev history.Event) { r.Recorder.Record(ev) }

// settle plays the liveness phase once the nodes are whole again. Healed is what
// we broke; what the nodes make of it takes a while.
func (r *Run) settle(ctx context.Context) (ended bool, err error) {
	if err := r.stage.Whole(ctx); err != nil {
		return false, err
	}
	if r.stage.Sleep(0) {
		return true, nil
	}
	r.record(finalEvent())
	ended = r.awaitGrants(r.finalLength())
	// Only the simulator's trace is complete while the run lasts.
	if !ended && r.Header.Traced && r.live.failsFast() {
		ended = r.awaitGrants(recoveryTTLs * r.TTL)
	}
	return ended, nil
}

// awaitGrants waits until every client has been granted the lock, for at most limit.
func (r *Run) awaitGrants(limit time.Duration) (ended bool) {
	step := r.Look()
	for left := limit; left > 0 && !r.live.shown(); left -= step {
		if r.stage.Sleep(step) {
			return true
		}
	}
	return false
}

// unfired records faults that never happened: a run whose fault did not
// strike proves nothing, and the coverage check says so.
func (r *Run) unfired(faults []string) {
	for _, what := range faults {
		r.record(history.Event{Nemesis: &history.Nemesis{Fault: what, Phase: history.Never}})
	}
}

// TooMany is the error of a run that is stopped by [Config.MostEvents].
func (c Config) TooMany() error {
	return fmt.Errorf("%w: its history has more than %d events; shorten the scenario, or increase its waits (think, hold, retry)",
		ErrTooMany, c.MostEvents)
}

// Silence keeps go-redis from logging every refused dial to stderr: refused
// dials are what a nemesis is for, and the history has them. Where nobody breaks
// anything the error that is returned says the same.
func Silence() { silence.Do(func() { redis.SetLogger(quiet{}) }) }

// quiet is a logger that says nothing.
type quiet struct{}

// Printf implements go-redis's logger.
func (quiet) Printf(context.Context, string, ...any) {}

var silence sync.Once // go-redis's logger is one for the process
