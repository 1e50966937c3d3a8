// Package transaction implements a lock without scripts: WATCH the key, read it, and change it
// in a MULTI that fails if another client changed it first.
//
// It is a port of a commonly copied design, weaknesses included, and not a recommendation.
//
// Weaknesses, with the scenarios that demonstrate them:
//
//   - Acquire and release take three round trips each, which use up part of the lease
//     (pause-during-acquire).
//   - It reports when the lease expires but does not renew it, so longer work is wasted
//     (slow-work).
//   - A delayed write can overwrite the next holder's (delayed-write).
//   - Safety depends on one node's memory and clock (crash-restart-amnesia,
//     failover-before-replication, kleppmann-clock-jump).
package transaction

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// Lock is one client's lock object.
type Lock struct {
	client redis.UniversalClient
	node   string
	key    string
	ttl    time.Duration
}

// New builds the lock on the environment's first node. It fails only if [impl.Env.Check] does.
func New(env impl.Env) (impl.Lock, error) {
	if err := env.Check(); err != nil {
		return nil, err
	}
	return &Lock{
		client: env.Nodes[0].Client(env.Nodes[0].Options()), node: env.Nodes[0].Name,
		key: "transaction:" + env.Name, ttl: env.TTL,
	}, nil
}

// Acquire makes one attempt and does not wait. Errors: [impl.ErrNotObtained] when the key
// exists or somebody was faster; otherwise as classified by [impl.FromRedis].
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	s := &lease{lock: l, id: impl.NewIdentifier(), until: time.Now().Add(l.ttl)}
	taken := false
	err := l.client.Watch(ctx, func(tx *redis.Tx) error {
		there, err := tx.Exists(ctx, l.key).Result()
		if taken = there == 1; err != nil || taken {
			return err
		}
		_, err = tx.TxPipelined(ctx, func(p redis.Pipeliner) error {
			return p.Do(ctx, "SET", l.key, s.id, "PX", l.ttl.Milliseconds()).Err()
		})
		return err
	}, l.key)
	switch {
	case errors.Is(err, redis.TxFailedErr), err == nil && taken:
		return nil, impl.ErrNotObtained.With("acquire", l.node, l.key, nil)
	case err != nil:
		return nil, impl.FromRedis("acquire", l.node, l.key, err)
	}
	return s, nil
}

// Close closes the client's connections. Leases expire after their TTL.
func (l *Lock) Close() error { return l.client.Close() }

type lease struct {
	lock  *Lock
	id    string
	until time.Time
}

// Until is one TTL after the acquire was begun.
func (s *lease) Until() time.Time { return s.until }

// Release deletes the key if it still carries this lease's identifier. Errors:
// [impl.ErrNotHeld] when it does not, otherwise as classified by [impl.FromRedis].
func (s *lease) Release(ctx context.Context) error {
	l, mine := s.lock, false
	err := l.client.Watch(ctx, func(tx *redis.Tx) error {
		id, err := tx.Get(ctx, l.key).Result()
		if mine = id == s.id; !mine {
			return err
		}
		_, err = tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Del(ctx, l.key).Err() })
		return err
	}, l.key)
	switch {
	case errors.Is(err, redis.TxFailedErr), errors.Is(err, redis.Nil), err == nil && !mine:
		return impl.ErrNotHeld.With("release", l.node, l.key, nil)
	case err != nil:
		return impl.FromRedis("release", l.node, l.key, err)
	}
	return nil
}
