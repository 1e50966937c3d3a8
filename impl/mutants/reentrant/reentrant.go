// Package reentrant is impl/reentrant with selectable bugs. The buggy steps are here; the
// others are copied from that package into twin_*.go.
package reentrant

import (
	"context"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes selects classic bugs for the harness to detect. The zero value selects none.
type Mistakes struct {
	// DoesNotCount forgets how often it was acquired: the first release lets
	// go of the lock though an outer section still needs it.
	DoesNotCount bool
	// CountsInClientOnly counts holds in the client, and removes the last only if Redis confirms it.
	// Inner releases do not contact Redis. After a failed last release, every later acquire succeeds
	// without contacting Redis.
	CountsInClientOnly bool
	// InnerShortens sets a fifth of the TTL with each inner acquire: the outer
	// section's lease ends with the inner one's.
	InnerShortens bool
	// InnerCountStays does not decrement the count for inner holds, so the lock is never freed.
	InnerCountStays bool
}

type mutant struct{ wrong Mistakes }

// New builds the lock with the selected bugs.
func New(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	lock, err := twinNew(env)
	if err != nil {
		return nil, err
	}
	l := lock.(*Lock)
	l.wrong = wrong
	return l, nil
}

// Acquire with InnerShortens shortens the TTL on a nested acquire.
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	if l.wrong.InnerShortens && l.enter() {
		_ = l.client.PExpire(ctx, l.key, l.ttl/5).Err()
		return &lease{lock: l}, nil
	}
	return l.twinAcquire(ctx)
}

// enter with DoesNotCount succeeds without counting the hold.
func (l *Lock) enter() bool {
	if !l.wrong.DoesNotCount {
		return l.twinEnter()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.count > 0
}

// leave with InnerCountStays removes only the last hold.
func (l *Lock) leave() int {
	l.mu.Lock()
	count := l.count
	l.mu.Unlock()
	if l.wrong.InnerCountStays && count > 1 {
		return count
	}
	return l.twinLeave()
}

// Release with CountsInClientOnly asks Redis for the last hold only, and removes it when Redis
// has confirmed it.
func (s *lease) Release(ctx context.Context) error {
	l := s.lock
	if !l.wrong.CountsInClientOnly {
		return s.twinRelease(ctx)
	}
	l.mu.Lock()
	inner := l.count > 1
	if inner {
		l.count--
	}
	l.mu.Unlock()
	if inner {
		return nil
	}
	done, err := release.Run(ctx, l.client, []string{l.key}, l.id, l.ttl.Milliseconds()).Int64()
	if err != nil {
		return impl.FromRedis("release", l.node, l.key, err)
	}
	if done == 0 {
		return impl.ErrNotHeld.With("release", l.node, l.key, nil)
	}
	l.leave()
	return nil
}
