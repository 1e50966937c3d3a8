package hosted

import (
	"context"
	"time"
)

// lease is the proxy of a lease in a child. Even its getters are calls, because they may change or wait for a mutex.
type lease struct {
	described
	lock           *lock
	thread, number int
}

func (l *lease) call(ctx context.Context, r request) (reply, error) {
	r.Lease = l.number
	return l.lock.call(ctx, l.thread, r)
}

// Release implements impl.Lease.
func (l *lease) Release(ctx context.Context) error {
	_, err := l.call(ctx, request{Verb: release})
	return err
}

// Extend implements impl.Extender.
func (l *lease) Extend(ctx context.Context) error {
	_, err := l.call(ctx, request{Verb: extend})
	return err
}

// ExtendFor implements impl.ExtenderFor.
func (l *lease) ExtendFor(ctx context.Context, ttl time.Duration) error {
	_, err := l.call(ctx, request{Verb: extendFor, TTL: ttl})
	return err
}

// Fence implements impl.Fencer.
func (l *lease) Fence() uint64 {
	r, _ := l.call(context.Background(), request{Verb: fence}) // a failure has ended the run
	return r.Fence
}

// Until implements impl.Validity.
func (l *lease) Until() time.Time {
	r, _ := l.call(context.Background(), request{Verb: until}) // a failure has ended the run
	return r.at.Add(r.Left)
}

// RenewalErr implements impl.SelfRenewing.
func (l *lease) RenewalErr() error {
	if r, _ := l.call(context.Background(), request{Verb: renewalErr}); r.Err != nil {
		return r.Err
	}
	return nil
}

// Lost implements impl.LossNotifier.
func (l *lease) Lost() <-chan struct{} {
	l.lock.mu.Lock()
	defer l.lock.mu.Unlock()
	return l.lock.lossOf(l.number)
}

// lossOf returns the channel of a lease. The caller must hold the mutex.
func (l *lock) lossOf(lease int) chan struct{} {
	if l.losses[lease] == nil {
		l.losses[lease] = make(chan struct{})
	}
	return l.losses[lease]
}

func (l *lock) markLost(lease int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	select {
	case <-l.lossOf(lease):
	default:
		close(l.losses[lease])
	}
}
