package model

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

const (
	// latency is the time that a message takes in one direction.
	latency = 300 * time.Microsecond
	never   = 1000 * time.Hour
	// victim is the worker that suffers the fault.
	victim = 1
)

var (
	epoch = time.Date(2026, 1, 1, 0, 0, 1, 0, time.UTC)

	errDisconnected = errors.New("the connection is lost")
	// errRunOver is the panic that unwinds a thread at the end of a run.
	errRunOver = errors.New("the run is over")
)

// world is one run. Its threads are coroutines, which take turns in the order of their wake times.
type world struct {
	spec     program.Spec
	plan     Plan
	now      time.Duration
	redis    redis
	database database
	threads  []*thread
	running  *thread
	// randoms counts the random numbers, which only have to differ.
	randoms uint64
	// requests has the time of each request of the victim, which is paused until resume.
	requests []time.Duration
	resume   time.Duration
	ledger   ledger
}

// thread implements [program.Host].
type thread struct {
	*world
	worker int
	wake   time.Duration
	// served is when a server has run the thread's latest request.
	served  time.Time
	conn    *redisConn
	session *session

	// These are nil for the setup, the check and the probe, which take no time.
	next   func() (struct{}, bool)
	yield  func(struct{}) bool
	cancel func()
}

func newWorld(s program.Spec, p Plan) *world {
	w := &world{spec: s, plan: p}
	clock := func() int64 { return w.Now().UnixMilli() }
	w.redis = redis{keyspace: newKeyspace(clock), scripts: map[program.Step]bool{}}
	w.database = database{rows: newKeyspace(clock), advisory: map[string]*session{}}
	return w
}

func (w *world) Now() time.Time { return epoch.Add(w.now) }

func (w *world) newProcess(worker int) *program.Process {
	random := func() uint64 {
		w.randoms++
		return w.randoms
	}
	stopping := func() bool { return w.now > w.plan.Stop }
	return &program.Process{Spec: w.spec, Worker: worker, Random: random, Stopping: stopping}
}

// run runs the setup and the workers, and reports whether the invariant is broken.
func (w *world) run() (isBroken bool) {
	if err := w.newProcess(0).Setup(&thread{world: w}); err != nil {
		panic(err) // the setup gets no fault
	}
	for i, start := range w.plan.Starts {
		p := w.newProcess(i + 1)
		p.Observe = func(e program.Event) { w.ledger.record(e, w.running) }
		w.start(p.Worker, start, func(h program.Host) { _ = p.Run(h) }) // faults cause errors
	}
	end := w.plan.Stop + w.spec.WorkTime() + w.spec.TTL()
	for len(w.threads) > 0 {
		t := slices.MinFunc(w.threads, func(a, b *thread) int { return cmp.Compare(a.due(), b.due()) })
		if t.due() > end {
			break
		}
		w.now, w.running = t.due(), t
		if _, isAlive := t.next(); !isAlive {
			w.threads = slices.DeleteFunc(w.threads, func(other *thread) bool { return other == t })
		}
	}
	for _, t := range w.threads {
		t.cancel()
	}
	w.redis.downUntil = 0
	return w.newProcess(0).Check(&thread{world: w}) != nil
}

// isStuck reports whether a new worker cannot get the lock a week after the run.
func (w *world) isStuck() bool {
	w.now += 7 * 24 * time.Hour
	isHeld, _ := w.newProcess(len(w.plan.Starts) + 1).TryLock(&thread{world: w}) // the probe gets no fault
	return !isHeld
}

func (w *world) start(worker int, at time.Duration, f func(program.Host)) {
	t := &thread{world: w, worker: worker, wake: at}
	t.next, t.cancel = iter.Pull(func(yield func(struct{}) bool) {
		defer func() {
			if p := recover(); p != nil && p != errRunOver {
				panic(p)
			}
			w.database.disconnect(t)
		}()
		t.yield = yield
		f(t)
	})
	w.threads = append(w.threads, t)
}

func (t *thread) due() time.Duration {
	if t.worker == victim {
		return max(t.wake, t.resume)
	}
	return t.wake
}

func (t *thread) Go(f func(program.Host)) { t.start(t.worker, t.now, f) }

func (t *thread) Sleep(d time.Duration) {
	t.wake = t.now + d
	if t.yield != nil && !t.yield(struct{}{}) {
		panic(errRunOver)
	}
}

func (t *thread) Send(r program.Request) (reply string, err error) {
	t.connect(r)
	t.Sleep(latency)
	fault := t.nextFault()
	switch fault.Kind {
	case pauseBefore:
		t.resume = t.now + fault.Length
		t.Sleep(0)
	case outage:
		t.redis.restart()
		t.redis.downUntil = t.now + fault.Length
	}
	if fault.Kind != loseRequest {
		reply, err = t.deliver(r)
	}
	t.served = t.Now()
	switch fault.Kind {
	case pauseAfter:
		t.resume = t.now + fault.Length
	case slowCall:
		t.Sleep(fault.Length)
	case restart:
		t.redis.restart()
	case crash:
		t.resume = never
		t.database.disconnect(t)
	case loseRequest, loseReply:
		reply, err = "", t.disconnect(r)
	}
	t.Sleep(latency)
	return reply, err
}

// nextFault counts a request, and returns its fault or the zero value.
func (t *thread) nextFault() Fault {
	if t.worker == victim {
		t.requests = append(t.requests, t.now)
		if len(t.requests) == t.plan.Fault.Request {
			return t.plan.Fault
		}
	}
	return Fault{}
}

func (t *thread) connect(r program.Request) {
	switch isSQL := r.Statement != ""; {
	case isSQL && t.session == nil:
		t.Sleep(2 * latency)
		t.session = &session{}
	case !isSQL && t.conn == nil:
		t.Sleep(2 * latency)
		t.conn = &redisConn{restarts: t.redis.restarts}
	}
}

// disconnect breaks the connection of a request, and returns the error for it.
func (t *thread) disconnect(r program.Request) error {
	if r.Statement != "" {
		t.database.disconnect(t)
	} else {
		t.conn = nil
	}
	return errDisconnected
}

func (t *thread) deliver(r program.Request) (string, error) {
	switch {
	case r.Statement != "":
		return t.database.serve(t, r), nil
	case t.now < t.redis.downUntil, t.conn.restarts != t.redis.restarts:
		return "", t.disconnect(r)
	}
	return t.redis.serve(t.conn, r)
}
