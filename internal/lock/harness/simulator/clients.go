package simulator

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
)

// A lock's constructor may talk to its nodes, so a fault can strike it like any other call.
// Each client therefore builds its locks on its own goroutine:
//
//	paused or crashed   the client stops there, and the others start without it
//	returns an error    after a fault the client tries again, like a service that is restarted;
//	                    with nothing broken the run ends with [play.ErrNotBuilt]

// member is one client of a run.
type member struct {
	*play.Client
	// cancel ends the client's work, and cancelLocks only the context of its locks.
	cancel, cancelLocks context.CancelFunc
	// ready is closed when the first attempt to build the locks has ended.
	ready chan struct{}
	// failure is why the client has no locks although nothing is broken.
	failure atomic.Pointer[error]
}

// Begin implements [play.Stage]. Each client has a context of its own, so that the end of the
// run reaches them one after the other.
func (s *stage) Begin(strike func()) error {
	var contexts, lockContexts []context.Context
	for i, name := range s.Clients() {
		ctx, cancel := context.WithCancel(context.Background())
		locks, cancelLocks := context.WithCancel(ctx)
		contexts, lockContexts = append(contexts, ctx), append(lockContexts, locks)
		s.members = append(s.members, &member{Client: s.client(i, name), cancel: cancel, cancelLocks: cancelLocks, ready: make(chan struct{})})
	}
	strike()
	for i, m := range s.members {
		s.OnCancel(m.Name, m.Cancel)
		if i > 0 { // a constructor may seed a generator with the time
			time.Sleep(time.Nanosecond)
		}
		s.running.Add(1)
		s.clients.Go(func() {
			defer s.running.Add(-1)
			s.waiters.enter(m.Name)
			if s.build(lockContexts[i], m) {
				// Clients start at distinct instants, even without a stagger, and on whole microseconds.
				slept := time.Duration(i) * time.Nanosecond
				start := m.Workload.StartOf(i, m.TTL) + time.Duration(i+1)*time.Microsecond - slept
				_ = wait.For(contexts[i], start) // Run returns at once if the run is over
				m.Run(contexts[i])
			}
			if m.Draining() {
				s.exitClient(m)
			}
		})
		s.awaitBuild(m)
		if err := m.failure.Load(); err != nil {
			return *err
		}
	}
	return nil
}

// awaitBuild waits for a client's constructor. Once a fault has struck it waits only briefly,
// because that fault may last until the run heals it.
func (s *stage) awaitBuild(m *member) {
	limit := time.NewTimer(hangTimeout)
	defer limit.Stop()
	for faulted := s.faulted; ; {
		select {
		case <-faulted:
			faulted = nil
			limit.Reset(s.run.TTL/10 + tieBreak)
		case <-limit.C:
			if faulted != nil {
				s.fail(m, s.notBuilt(m, fmt.Errorf("its constructor had not returned after %v", hangTimeout)))
			}
			return
		case <-m.ready:
			return
		}
	}
}

// tieBreak keeps a wait from ending at the same instant as a timeout of the lock, which would
// leave their order to the scheduler.
const tieBreak = 750 * time.Nanosecond

// build constructs the client's locks and reports whether it has them.
func (s *stage) build(ctx context.Context, m *member) bool {
	s.building.Add(1)
	defer s.building.Add(-1)
	ready := sync.OnceFunc(func() { close(m.ready) })
	defer ready()
	c, w := s.run.Config, m.Workload
	for first := true; ctx.Err() == nil && !s.stopping.Load(); first = false {
		healed, dials := s.healed.Load(), s.Dials(m.Name)
		var err error
		protect(func() {
			m.Locks, err = play.BuildLocks(c.Lock, w, "", impl.Env{
				Client: m.Name, Context: cluster.WithHost(ctx, s.host(m.Name)), TTL: w.LockTTL.Of(c.TTL),
				Nodes:   deferSentinelReconnects(s.Endpoints(m.Name)),
				Retries: impl.Retries(w.LockRetries), Token: w.TokenOf(m.Index), Clock: s.WallClock(m.Name),
			})
		}, func(abort error) { s.fail(m, abort) })
		excused := s.hasFaulted() && !healed && s.lost.Load() == nil && (!first || s.Dials(m.Name) > dials)
		if err != nil && !excused && !s.stopping.Load() {
			s.fail(m, s.notBuilt(m, err))
		}
		failed := m.failure.Load() != nil
		ready()
		if err == nil || failed {
			return !failed
		}
		protect(m.closeLocks, s.abort)
		time.Sleep(m.TTL/10 + time.Duration(m.Index+1)*time.Microsecond)
		s.Step(m.Name)
	}
	return false
}

func (s *stage) notBuilt(m *member, err error) error {
	return fmt.Errorf("%w %s for %s: %w", play.ErrNotBuilt, s.run.Lock.Name, m.Name, err)
}

// fail ends the run because a client cannot get its locks.
func (s *stage) fail(m *member, err error) {
	m.failure.CompareAndSwap(nil, &err)
	s.abort(err)
}

func (s *stage) hasFaulted() bool {
	select {
	case <-s.faulted:
		return true
	default:
		return false
	}
}

// protect calls f, which is the lock's code, and passes a panic or a [runtime.Goexit] to
// aborted. After a Goexit the goroutine still ends.
func protect(f func(), aborted func(error)) {
	returned := false
	defer func() {
		if p := recover(); p != nil {
			aborted(fmt.Errorf("%w: panic in the simulation: %v\n%s", ErrEndedEarly, p, debug.Stack()))
		} else if !returned {
			aborted(fmt.Errorf("%w: %w", ErrEndedEarly, errGoexit))
		}
	}()
	f()
	returned = true
}

var errGoexit = errors.New("the lock called runtime.Goexit, as t.Fatal does")

func (m *member) closeLocks() {
	_ = play.CloseLocks(m.Locks) // its nodes may be out of reach, which is not the lock's fault
	m.Locks = nil
}

// finishes runs f on a goroutine and reports whether it returned within the limit. If it did
// not, the goroutine is left behind.
func finishes(limit time.Duration, f func()) bool {
	done := make(chan struct{})
	go func() {
		defer close(done)
		f()
	}()
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-done:
		return true
	case <-timer.C:
		return false
	}
}
