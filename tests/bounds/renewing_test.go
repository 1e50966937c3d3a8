//go:build integration || long

package bounds

import (
	"context"
	"io"
	"time"

	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/impl"
)

// renewingRedsync is a quorum lock that renews, which none of the built-in ones does.
const renewingRedsync = "redsync+renewer"

// redsyncWithRenewer returns redsync as teams wrap it: a goroutine extends the lease every third of the TTL, and
// notifies the holder of the first failure.
func redsyncWithRenewer() (impl.Spec, bool) {
	base, ok := findLock(contextTimeout)
	return base.Variant(renewingRedsync, func(v *impl.Spec) {
		v.Abilities = []string{impl.AbilityLost, impl.AbilityRenews}
		v.New = func(env impl.Env) (impl.Lock, error) {
			lock, err := base.New(env)
			return &renewingLock{Lock: lock, interval: env.TTL / 3}, err
		}
	}), ok
}

type renewingLock struct {
	impl.Lock
	interval time.Duration
}

func (l *renewingLock) Acquire(ctx context.Context) (impl.Lease, error) {
	inner, err := l.Lock.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	lease := &renewingLease{inner: inner, stop: stop, lost: make(chan struct{}), done: make(chan struct{})}
	go lease.renew(ctx, l.interval)
	return lease, nil
}

func (l *renewingLock) Close() error { return l.Lock.(io.Closer).Close() }

type renewingLease struct {
	inner      impl.Lease
	stop       context.CancelFunc
	lost, done chan struct{}
}

func (l *renewingLease) renew(ctx context.Context, interval time.Duration) {
	defer close(l.done)
	for wait.For(ctx, interval) == nil {
		if err := l.extend(ctx, interval/4); err != nil && ctx.Err() == nil {
			close(l.lost)
			return
		}
	}
}

// extend has a timeout, or the attempts to connect to one silent node would outlast the lease.
func (l *renewingLease) extend(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return l.inner.(impl.Extender).Extend(ctx)
}

func (l *renewingLease) Lost() <-chan struct{} { return l.lost }

func (l *renewingLease) Release(ctx context.Context) error {
	l.stop()
	<-l.done
	return l.inner.Release(ctx)
}
