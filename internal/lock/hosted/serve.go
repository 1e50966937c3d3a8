package hosted

import (
	"bufio"
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"runtime"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/lock/optional"
	"github.com/holdfast-io/holdfast/internal/system/globalrand"
	"github.com/holdfast-io/holdfast/internal/system/goroutines"
)

// server is the child's side of one lock object.
type server struct {
	build impl.New
	out   io.Writer
	// client is [impl.Env.Context].
	client    context.Context
	endClient context.CancelFunc
	senders   senders

	mu sync.Mutex
	// locks has the lock that was built, and those that it has returned as a manager, by [request.Name].
	locks      map[string]impl.Lock
	wantsLines bool
	// leases has those that were released too, because the workload may use them again.
	leases []*servedLease
	// settled is the ID of the goroutine of the second grant, or 0. Later goroutines have higher ones.
	settled uint64
	// cancels has the pending calls by their numbers.
	cancels map[int]context.CancelFunc
}

type servedLease struct {
	impl.Lease
	lost <-chan struct{}
}

// serve answers requests until the input ends. Each call has its own goroutine, which may never return.
func serve(ctx context.Context, build impl.New, in io.Reader, out io.Writer) {
	s := &server{build: build, out: out, locks: map[string]impl.Lock{}, cancels: map[int]context.CancelFunc{}}
	s.client, s.endClient = context.WithCancel(ctx)
	defer s.endClient()
	for lines := bufio.NewScanner(in); lines.Scan(); {
		var r request
		if decode(lines.Text(), &r) {
			s.handle(r)
		}
	}
}

func (s *server) handle(r request) {
	switch r.Verb {
	case cancel:
		s.endCall(r.Number)
	case endClient:
		s.endClient()
	case findSender:
		if frames := s.senders.latest(); frames != nil {
			s.write(reply{Sender: frames})
		}
	default:
		ctx := s.beginCall(r)
		go func() {
			answer := s.call(ctx, r)
			answer.Number = r.Number
			s.write(answer)
			s.endCall(r.Number)
		}()
	}
}

// beginCall returns a context like the caller's.
func (s *server) beginCall(r request) context.Context {
	ctx := context.Background()
	if r.IsDetached {
		return ctx
	}
	var end context.CancelFunc
	if r.Timeout != nil {
		ctx, end = context.WithTimeout(ctx, *r.Timeout)
	} else {
		ctx, end = context.WithCancel(ctx)
	}
	if r.IsCanceled {
		end()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cancels[r.Number] = end
	return ctx
}

func (s *server) endCall(number int) {
	s.mu.Lock()
	end := s.cancels[number]
	delete(s.cancels, number)
	s.mu.Unlock()
	if end != nil {
		end()
	}
}

func (s *server) write(r reply) {
	line := encode(r) + "\n"
	s.mu.Lock()
	defer s.mu.Unlock()
	_, _ = io.WriteString(s.out, line) // if the parent has gone, the input ends too
}

// call runs a request. The parent asks only for the methods that an object has.
func (s *server) call(ctx context.Context, r request) reply {
	if r.Lease > 0 {
		return s.callLease(ctx, r)
	}
	s.mu.Lock()
	first, lock := s.locks[""], s.locks[r.Name]
	s.mu.Unlock()
	switch r.Verb {
	case build:
		return s.open(r.Env)
	case forName:
		other, err := first.(impl.Manager).ForName(r.Name)
		return s.add(r.Name, other, err)
	case acquire:
		return s.granted(lock.Acquire(ctx))
	case acquireRead:
		return s.granted(lock.(impl.RWLock).AcquireRead(ctx))
	case acquireWrite:
		return s.granted(lock.(impl.RWLock).AcquireWrite(ctx))
	case stuck:
		return reply{Goroutines: shorten(blame.Brief(blame.Stuck(blame.Stacks(), true)))}
	case leak:
		return reply{Goroutines: s.leak()}
	}
	if c, ok := lock.(io.Closer); ok && r.Verb == closeLock {
		return reply{Err: newLockError(c.Close())}
	}
	return reply{}
}

func (s *server) callLease(ctx context.Context, r request) (answer reply) {
	s.mu.Lock()
	lease := s.leases[r.Lease-1]
	s.mu.Unlock()
	var err error
	switch r.Verb {
	case release:
		err = lease.Release(ctx)
	case extend:
		err = lease.Lease.(impl.Extender).Extend(ctx)
	case extendFor:
		err = lease.Lease.(impl.ExtenderFor).ExtendFor(ctx, r.TTL)
	case fence:
		answer.Fence = lease.Lease.(impl.Fencer).Fence()
	case until:
		answer.Left = time.Until(lease.Lease.(impl.Validity).Until())
	case renewalErr:
		err = lease.Lease.(impl.SelfRenewing).RenewalErr()
	}
	answer.Err = newLockError(err)
	if lease.isLost() { // the caller must not see the result before the loss
		answer.Lost = r.Lease
	}
	return answer
}

func (l *servedLease) isLost() bool {
	select {
	case <-l.lost:
		return true
	default:
		return false
	}
}

func (s *server) open(e *environment) reply {
	reseed()
	s.mu.Lock()
	s.wantsLines = e.WantsLines
	s.mu.Unlock()
	lock, err := s.build(e.env(s.client))
	return s.add("", lock, err)
}

// add returns the reply to a call that makes a lock.
func (s *server) add(name string, lock impl.Lock, err error) reply {
	if err == nil && lock == nil {
		err = errors.New("the function returned neither a lock nor an error")
	}
	if err != nil {
		return reply{Err: newLockError(err)}
	}
	s.mu.Lock()
	s.locks[name] = lock
	s.mu.Unlock()
	answer := s.describe(lock)
	if semaphore, ok := lock.(impl.Semaphore); ok {
		answer.Permits = semaphore.Permits()
	}
	return answer
}

// reseed makes the global generators depend on the run's seed, which crypto/rand has. Every copy of a child starts with
// the state of its original, and would draw the same numbers in every run.
func reseed() {
	var seed [8]byte
	_, _ = crand.Read(seed[:])                               // documented never to fail
	_ = globalrand.Seed(binary.LittleEndian.Uint64(seed[:])) // otherwise it is the runtime's generator
	for range seed[0] {
		rand.Uint64()
	}
}

func (s *server) describe(lockOrLease any) reply {
	answer := reply{Methods: optional.Of(lockOrLease)}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.wantsLines {
		answer.Declarations = map[string]runtime.Frame{}
		optional.AddDeclarations(answer.Declarations, lockOrLease)
	}
	return answer
}

// granted returns the reply to an acquire.
func (s *server) granted(lease impl.Lease, err error) reply {
	if err != nil || lease == nil {
		return reply{Err: newLockError(err)}
	}
	answer, served := s.describe(lease), &servedLease{Lease: lease}
	if n, ok := lease.(impl.LossNotifier); ok {
		served.lost = n.Lost()
	}
	s.mu.Lock()
	s.leases = append(s.leases, served)
	number := len(s.leases)
	if number == 2 {
		s.settled = goroutines.Current().ID
	}
	s.mu.Unlock()
	answer.Lease = number
	if served.isLost() {
		answer.Lost = number
	} else if served.lost != nil {
		go func() { // it outlasts the release, after which a notification is wrong
			<-served.lost
			s.write(reply{Lost: number})
		}()
	}
	return answer
}
