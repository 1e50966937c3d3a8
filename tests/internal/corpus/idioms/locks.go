package idioms

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	mutant "github.com/holdfast-io/holdfast/impl/mutants/reference"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/scripted"
)

// BeforeAcquire returns the constructor of a lock that calls before at the start of each acquire.
func BeforeAcquire(build impl.New, before func(context.Context, holdfast.Env) error) func(holdfast.Env) (holdfast.Lock, error) {
	return func(env holdfast.Env) (holdfast.Lock, error) {
		lock, err := build(env)
		return &hookedLock{Lock: lock, env: env, before: before}, err
	}
}

type hookedLock struct {
	holdfast.Lock
	env    holdfast.Env
	before func(context.Context, holdfast.Env) error
}

func (m *hookedLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	if err := m.before(ctx, m.env); err != nil {
		return nil, err
	}
	return m.Lock.Acquire(ctx)
}

func (m *hookedLock) Close() error { return m.Lock.(io.Closer).Close() }

func withoutCleanUp(env holdfast.Env) (holdfast.Lock, error) {
	return mutant.New(env, mutant.Mistakes{NoCleanUp: true})
}

// deleting returns the constructor of a lock whose release ignores its token. With twoSites, the client c2 does so in
// another line.
func deleting(twoSites bool) impl.New {
	return func(env holdfast.Env) (holdfast.Lock, error) {
		return &deletingLock{env.Nodes[0].Client(env.Nodes[0].Options()), env, twoSites && env.Client == "c2"}, nil
	}
}

type deletingLock struct {
	redis.UniversalClient
	env     holdfast.Env
	unlinks bool
}

func (l *deletingLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	isSet, err := l.SetNX(ctx, l.env.Name, rand.Text(), l.env.TTL).Result()
	if err != nil || !isSet {
		return nil, cmp.Or[error](err, holdfast.ErrNotObtained)
	}
	return l, nil
}

func (l *deletingLock) Release(ctx context.Context) error {
	if l.unlinks {
		return l.Unlink(ctx, l.env.Name).Err()
	}
	return l.Del(ctx, l.env.Name).Err()
}

type nilLease struct{}

func (nilLease) Acquire(context.Context) (holdfast.Lease, error) { return nil, nil }

// Package-level state that all locks share.
var (
	closing  = make(chan struct{})
	lazily   sync.Once
	lazy     chan struct{}
	requests = make(chan chan struct{})
	started  sync.Once
	loaded   sync.Once
)

// waitOn waits a little for a channel.
func waitOn(c <-chan struct{}) error {
	select {
	case <-c:
		return errors.New("closed")
	case <-time.After(time.Millisecond):
		return nil
	}
}

// gentle scenarios have no fault that breaks a lock.
var gentle = []string{"calm", "slow-links"}

// runsScript runs a script by its hash before each acquire, and loads it when once does.
func runsScript(once func(load func())) func(holdfast.Env) (holdfast.Lock, error) {
	script := redis.NewScript("return 1")
	return BeforeAcquire(basic.New, func(ctx context.Context, env holdfast.Env) error {
		c := redis.NewClient(env.Nodes[0].Options())
		defer c.Close()
		once(func() { script.Load(ctx, c) })
		return script.EvalSha(ctx, c, nil).Err()
	})
}

// contextBound is a lock whose leases end with the context of Acquire, without a notice.
type contextBound struct{ holdfast.Lock }

func (b contextBound) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := b.Lock.Acquire(ctx)
	if err == nil {
		context.AfterFunc(ctx, func() { _ = lease.Release(context.WithoutCancel(ctx)) })
	}
	return lease, err
}

// renewingInContext renews its leases for as long as the context of Acquire lasts.
type renewingInContext struct {
	*scripted.Lock
}

func newRenewingInContext(env holdfast.Env) (holdfast.Lock, error) {
	lock, err := scripted.New(scripted.SetNX, scripted.DeleteOwn)(env)
	return renewingInContext{lock.(*scripted.Lock)}, err
}

func (l renewingInContext) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := l.Lock.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	renewing, stop := context.WithCancel(ctx)
	go func() {
		for wait.For(renewing, l.Env.TTL/3) == nil {
			l.Client.PExpire(renewing, "lock:"+l.Env.Name, l.Env.TTL)
		}
	}()
	return stoppingLease{lease, stop}, nil
}

type stoppingLease struct {
	holdfast.Lease
	stop func()
}

func (l stoppingLease) Release(ctx context.Context) error {
	l.stop()
	return l.Lease.Release(ctx)
}

// notifying is a lock whose leases report a loss when the context of Acquire ends.
type notifying struct{ holdfast.Lock }

func (b notifying) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := b.Lock.Acquire(ctx)
	return notifyingLease{lease, ctx}, err
}

// neverNotifying has leases whose loss notice never comes.
type neverNotifying struct{ holdfast.Lock }

func (b neverNotifying) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := b.Lock.Acquire(ctx)
	return notifyingLease{lease, context.Background()}, err
}

type notifyingLease struct {
	holdfast.Lease
	ctx context.Context
}

func (l notifyingLease) Lost() <-chan struct{} { return l.ctx.Done() }
