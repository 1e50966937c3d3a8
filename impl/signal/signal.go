// Package signal implements a lock whose waiters are woken through a list: release pushes an
// element, and waiters block on the list with BLPOP. The design was popularized by
// python-redis-lock.
//
//	c1   SET lock NX       ...  release: LPUSH signal, DEL lock
//	c2   SET lock NX: no   BLPOP signal ............. 1   SET lock NX: yes
//
// It is a port of a commonly copied design, weaknesses included, and not a recommendation.
//
// Weaknesses, with the scenarios that demonstrate them:
//
//   - An expiring lease sends no signal, so a waiter can sleep for up to a TTL while the lock
//     is free (partition-holder).
//   - It reports when the lease expires but does not renew it, so longer work is wasted
//     (slow-work).
//   - A delayed write can overwrite the next holder's (delayed-write).
//   - Safety depends on one node's memory and clock (crash-restart-amnesia,
//     failover-before-replication, kleppmann-clock-jump).
package signal

import (
	"context"
	_ "embed"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// signalLife is the TTL of a signal. A later waiter finds the lock free, or a holder that will signal.
const signalLife = time.Second

//go:embed release.lua
var releaseSource string

var release = redis.NewScript(releaseSource)

// Lock is one client's lock object.
type Lock struct {
	client redis.UniversalClient
	node   string
	key    string
	signal string
	ttl    time.Duration
}

// New builds the lock on the environment's first node. It fails only if [impl.Env.Check] does.
func New(env impl.Env) (impl.Lock, error) {
	if err := env.Check(); err != nil {
		return nil, err
	}
	o := env.Nodes[0].Options()
	o.ContextTimeoutEnabled = true // or a BLPOP outlives its caller's deadline
	return &Lock{
		client: env.Nodes[0].Client(o), node: env.Nodes[0].Name,
		key: "signal_lock:" + env.Name, signal: "signal:" + env.Name, ttl: env.TTL,
	}, nil
}

// Acquire waits until it has the lock or ctx ends. Errors: the first failure, including an
// ended ctx, as classified by [impl.FromRedis].
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	for {
		s := &lease{lock: l, id: impl.NewIdentifier(), until: time.Now().Add(l.ttl)}
		err := l.client.Do(ctx, "SET", l.key, s.id, "NX", "PX", l.ttl.Milliseconds()).Err()
		if err == nil {
			return s, nil
		}
		if errors.Is(err, redis.Nil) {
			err = l.wait(ctx)
		}
		if err != nil {
			return nil, impl.FromRedis("acquire", l.node, l.key, err)
		}
	}
}

// wait returns with a signal, or after a TTL, since a holder that dies sends
// none.
func (l *Lock) wait(ctx context.Context) error {
	err := l.client.BLPop(ctx, l.ttl, l.signal).Err()
	if errors.Is(err, redis.Nil) {
		return ctx.Err()
	}
	return err
}

// Close closes the client's connections. Leases expire after their TTL.
func (l *Lock) Close() error { return l.client.Close() }

type lease struct {
	lock  *Lock
	id    string
	until time.Time
}

// Until is one TTL after the granting SET was sent.
func (s *lease) Until() time.Time { return s.until }

// Release deletes the key if it carries this lease's identifier, and signals. Errors:
// [impl.ErrNotHeld] when it does not, otherwise as classified by [impl.FromRedis].
func (s *lease) Release(ctx context.Context) error {
	l := s.lock
	deleted, err := release.Run(ctx, l.client, []string{l.key, l.signal}, s.id, signalLife.Milliseconds()).Int64()
	if err != nil {
		return impl.FromRedis("release", l.node, l.key, err)
	}
	if deleted == 0 {
		return impl.ErrNotHeld.With("release", l.node, l.key, nil)
	}
	return nil
}
