package watchdog

import (
	"context"
	_ "embed"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

//go:embed grant_with_fence.lua
var grantWithFenceSource string

var grantWithFence = redis.NewScript(grantWithFenceSource)

type fencedLock struct {
	*Lock
	counter string // key of the fence counter
}

// NewFenced is like New, but acquires with a script that also increments a fencing token. Its
// leases implement [impl.Fencer].
func NewFenced(env impl.Env) (impl.Lock, error) {
	l, err := New(env)
	if err != nil {
		return nil, err
	}
	return &fencedLock{Lock: l.(*Lock), counter: "fence:" + env.Name}, nil
}

// Acquire is like [Lock.Acquire].
func (l *fencedLock) Acquire(ctx context.Context) (impl.Lease, error) {
	var fence uint64
	err := l.poll(ctx, func(ctx context.Context) (err error) {
		fence, err = grantWithFence.Run(ctx, l.client, []string{l.key, l.counter}, l.id, l.ttl.Milliseconds()).Uint64()
		if err == nil && fence == 0 {
			return redis.Nil
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return &fencedLease{lease: l.granted(), fence: fence}, nil
}

type fencedLease struct {
	*lease
	fence uint64
}

// Fence returns the fencing token that the acquire script issued.
func (s *fencedLease) Fence() uint64 { return s.fence }
