// Code generated from impl/basic/basic.go by TestTwins; DO NOT EDIT.

package basic

import (
	"context"

	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

var deleteIfMineSource = `-- Deletes the lock if it carries the caller's identifier.
-- KEYS[1]  the lock
-- ARGV[1]  the caller's identifier
-- returns  1 deleted, 0 not the caller's
if redis.call('GET', KEYS[1]) == ARGV[1] then
  return redis.call('DEL', KEYS[1])
end
return 0
`
var grantWithFenceSource = `-- Grants the lock and counts its fence in one step.
-- KEYS[1]  the lock
-- KEYS[2]  the lock's fence counter, which has no TTL: it must outlive every lease
-- ARGV[1]  the caller's identifier
-- ARGV[2]  TTL in milliseconds
-- returns  the fence of this grant, 0 if somebody holds the lock
if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
  return redis.call('INCR', KEYS[2])
end
return 0
`
var (
	deleteIfMine   = redis.NewScript(deleteIfMineSource)
	grantWithFence = redis.NewScript(grantWithFenceSource)
)

type Lock struct {
	client redis.UniversalClient
	node   string
	key    string
	id     string
	ttl    time.Duration
	fence  string

	replicas int

	usesDelex bool
	mutant
}

func build(env impl.Env) (*Lock, error) {
	if err := env.Check(); err != nil {
		return nil, err
	}
	return &Lock{
		client: env.Nodes[0].Client(env.Nodes[0].Options()),
		node:   env.Nodes[0].Name,
		key:    "lock:" + env.Name,
		id:     impl.NewIdentifier(),
		ttl:    env.TTL,
	}, nil
}

func (l *Lock) twinAcquire(ctx context.Context) (impl.Lease, error) {
	if l.fence != "" {
		return l.acquireFenced(ctx)
	}
	if l.replicas > 0 {
		return l.acquireWaiting(ctx)
	}
	return l.granted(l.set(ctx))
}

func (l *Lock) twinSet(ctx context.Context) error {

	set := redis.NewBoolCmd(ctx, "SET", l.key, l.id, "NX", "PX", l.ttl.Milliseconds())
	if err := l.client.Process(ctx, set); err != nil || set.Val() {
		return err
	}
	return redis.Nil
}

func (l *Lock) granted(err error) (impl.Lease, error) {
	if errors.Is(err, redis.Nil) {
		return nil, impl.ErrNotObtained.With("acquire", l.node, l.key, nil)
	}
	if err != nil {
		return nil, impl.FromRedis("acquire", l.node, l.key, err)
	}
	return &lease{lock: l}, nil
}

func (l *Lock) acquireFenced(ctx context.Context) (impl.Lease, error) {
	fence, err := grantWithFence.Run(ctx, l.client, []string{l.key, l.fence}, l.id, l.ttl.Milliseconds()).Uint64()
	if err != nil {
		return nil, impl.FromRedis("acquire", l.node, l.key, err)
	}
	if fence == 0 {
		return nil, impl.ErrNotObtained.With("acquire", l.node, l.key, nil)
	}
	return &fencedLease{lease: lease{lock: l}, fence: fence}, nil
}

func (l *Lock) Close() error { return l.client.Close() }

type lease struct{ lock *Lock }

func (s *lease) Release(ctx context.Context) error {
	l := s.lock
	deleted, err := l.delete(ctx)
	if err != nil {
		return impl.FromRedis("release", l.node, l.key, err)
	}
	if deleted == 0 {
		return impl.ErrNotHeld.With("release", l.node, l.key, nil)
	}
	return nil
}

func (l *Lock) twinDelete(ctx context.Context) (int64, error) {
	if l.usesDelex {
		return l.client.Do(ctx, "DELEX", l.key, "IFEQ", l.id).Int64()
	}
	return deleteIfMine.Run(ctx, l.client, []string{l.key}, l.id).Int64()
}

type fencedLease struct {
	lease
	fence uint64
}

func (s *fencedLease) Fence() uint64 { return s.fence }
