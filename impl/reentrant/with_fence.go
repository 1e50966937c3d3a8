package reentrant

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
	fence   uint64 // of the latest grant; guarded by mu
}

// NewFenced is like New, but the acquire script also increments a fencing token. Its leases
// implement [impl.Fencer]. A re-entry has the token of the outer hold, even if that has expired.
func NewFenced(env impl.Env) (impl.Lock, error) {
	l, err := New(env)
	if err != nil {
		return nil, err
	}
	return &fencedLock{Lock: l.(*Lock), counter: "fence:" + env.Name}, nil
}

// Acquire is like [Lock.Acquire].
func (l *fencedLock) Acquire(ctx context.Context) (impl.Lease, error) {
	if l.enter() {
		l.mu.Lock()
		defer l.mu.Unlock()
		return &fencedLease{lease: lease{lock: l.Lock}, fence: l.fence}, nil
	}
	fence, err := grantWithFence.Run(ctx, l.client, []string{l.key, l.counter}, l.id, l.ttl.Milliseconds()).Uint64()
	if err != nil {
		return nil, impl.FromRedis("acquire", l.node, l.key, err)
	}
	if fence == 0 {
		return nil, impl.ErrNotObtained.With("acquire", l.node, l.key, nil)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.count++
	l.fence = fence
	return &fencedLease{lease: lease{lock: l.Lock}, fence: fence}, nil
}

type fencedLease struct {
	lease
	fence uint64
}

// Fence returns the fencing token that the acquire script issued.
func (s *fencedLease) Fence() uint64 { return s.fence }
