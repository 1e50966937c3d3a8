package postgres

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/impl"
)

// Drift is the fraction of the TTL that a holder of the renewing lock subtracts to allow for clock drift.
const Drift = 0.01

// Renewing is a [Row] whose leases renew themselves every third of the TTL.
type Renewing struct {
	row      *Row
	closing  context.Context // the parent of every renewer
	close    context.CancelFunc
	renewers sync.WaitGroup
}

// NewRenewing builds the lock as [New] does.
func NewRenewing(env impl.Env) (impl.Lock, error) {
	row, err := New(env)
	if err != nil {
		return nil, err
	}
	l := &Renewing{row: row.(*Row)}
	l.closing, l.close = context.WithCancel(context.Background())
	return l, nil
}

// Acquire is [Row.Acquire].
func (l *Renewing) Acquire(ctx context.Context) (impl.Lease, error) {
	granted, err := l.row.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	renewing, stop := context.WithCancel(l.closing)
	s := &renewingLease{row: granted.(*rowLease), stop: stop}
	s.until = s.validUntil(s.row.asked)
	l.renewers.Go(func() { s.renew(renewing) })
	return s, nil
}

// Close stops the renewers, and closes the connections.
func (l *Renewing) Close() error {
	l.close()
	l.renewers.Wait()
	return l.row.Close()
}

// renewingLease is one acquisition.
type renewingLease struct {
	row  *rowLease
	stop context.CancelFunc

	mu    sync.Mutex
	until time.Time
}

// validUntil returns the end of a lease that the server has granted or extended for a request sent at asked.
func (s *renewingLease) validUntil(asked time.Time) time.Time {
	return asked.Add(time.Duration(float64(s.row.lock.ttl) * (1 - Drift)))
}

// renew extends the lease until it is released or has ended. It repeats a renewal that has failed.
func (s *renewingLease) renew(ctx context.Context) {
	ttl := s.row.lock.ttl
	next := s.row.asked.Add(ttl / 3)
	for wait.For(ctx, time.Until(next)) == nil && time.Now().Before(s.Until()) {
		asked := time.Now()
		attempt, cancel := context.WithTimeout(ctx, ttl/6) // leaves time for further attempts
		err := s.row.Extend(attempt)
		cancel()
		switch {
		case err == nil:
			s.endAt(s.validUntil(asked))
			next = asked.Add(ttl / 3)
		case errors.Is(err, impl.ErrNotHeld):
			s.endAt(time.Now())
		default:
			next = time.Now().Add(ttl / 20)
		}
	}
}

// endAt moves the end of the lease. One that has ended stays so, because its holder may have seen that.
func (s *renewingLease) endAt(until time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Now().Before(s.until) {
		s.until = until
	}
}

// Until returns the end of the lease, as far as the server has confirmed it.
func (s *renewingLease) Until() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.until
}

// Fence returns the sequence value that the granting statement took.
func (s *renewingLease) Fence() uint64 { return s.row.Fence() }

// Release stops the renewer and ends the lease, with the errors of the row lock.
func (s *renewingLease) Release(ctx context.Context) error {
	s.stop()
	s.endAt(time.Now())
	return s.row.Release(ctx)
}
