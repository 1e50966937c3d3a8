// Package pubsub implements a lock whose waiters are woken by a message that release publishes
// on the lock's channel. The design was popularized by Redisson.
//
//	c1   granted                  ...   release: DEL, PUBLISH
//	c2   refused  SUBSCRIBE  refused again .......... message   granted
//
// The second attempt is required for correctness, because a message published before the
// SUBSCRIBE reaches the server is lost.
//
// It is a port of a commonly copied design, weaknesses included, and not a recommendation.
//
// Weaknesses, with the scenarios that demonstrate them:
//
//   - A release wakes every waiter, and all but one retry in vain (calm).
//   - It reports when the lease expires but does not renew it, so longer work is wasted
//     (slow-work).
//   - A delayed write can overwrite the next holder's (delayed-write).
//   - Safety depends on one node's memory and clock (crash-restart-amnesia,
//     failover-before-replication, kleppmann-clock-jump).
package pubsub

import (
	"context"
	_ "embed"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

//go:embed acquire.lua
var acquireSource string

//go:embed release.lua
var releaseSource string

var (
	acquire = redis.NewScript(acquireSource)
	release = redis.NewScript(releaseSource)
)

// Lock is one client's lock object.
type Lock struct {
	client  redis.UniversalClient
	node    string
	key     string
	channel string
	ttl     time.Duration
}

// New builds the lock on the environment's first node. It fails only if [impl.Env.Check] does.
func New(env impl.Env) (impl.Lock, error) {
	if err := env.Check(); err != nil {
		return nil, err
	}
	return &Lock{
		client: env.Nodes[0].Client(env.Nodes[0].Options()), node: env.Nodes[0].Name,
		key: "pubsub_lock:" + env.Name, channel: "pubsub_released:" + env.Name, ttl: env.TTL,
	}, nil
}

// Acquire waits until it has the lock or ctx ends. Errors: the first failure, including an
// ended ctx, as classified by [impl.FromRedis].
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	if s, _, err := l.try(ctx); s != nil || err != nil {
		return s, err
	}
	messages := l.client.Subscribe(ctx, l.channel)
	defer messages.Close()
	if _, err := messages.Receive(ctx); err != nil { // the SUBSCRIBE's own reply
		return nil, impl.FromRedis("acquire", l.node, l.key, err)
	}
	released := messages.Channel()
	for {
		s, left, err := l.try(ctx)
		if s != nil || err != nil {
			return s, err
		}
		timer := time.NewTimer(left)
		select {
		case <-released:
		case <-timer.C: // a holder that dies publishes nothing
		case <-ctx.Done():
			timer.Stop()
			return nil, impl.FromRedis("acquire", l.node, l.key, ctx.Err())
		}
		timer.Stop()
	}
}

// try makes one attempt. If the lock is held, it returns no lease and the holder's remaining TTL.
func (l *Lock) try(ctx context.Context) (impl.Lease, time.Duration, error) {
	s := &lease{lock: l, id: impl.NewIdentifier(), until: time.Now().Add(l.ttl)}
	left, err := acquire.Run(ctx, l.client, []string{l.key}, s.id, l.ttl.Milliseconds()).Int64()
	if err != nil {
		return nil, 0, impl.FromRedis("acquire", l.node, l.key, err)
	}
	if left < 0 {
		return s, 0, nil
	}
	return nil, time.Duration(left+1) * time.Millisecond, nil
}

// Close closes the client's connections. Leases expire after their TTL.
func (l *Lock) Close() error { return l.client.Close() }

type lease struct {
	lock  *Lock
	id    string
	until time.Time
}

// Until is one TTL after the granting script was sent.
func (s *lease) Until() time.Time { return s.until }

// Release deletes the key if it carries this lease's identifier, and notifies the waiters.
// Errors: [impl.ErrNotHeld] when it does not, otherwise as classified by [impl.FromRedis].
func (s *lease) Release(ctx context.Context) error {
	l := s.lock
	deleted, err := release.Run(ctx, l.client, []string{l.key, l.channel}, s.id).Int64()
	if err != nil {
		return impl.FromRedis("release", l.node, l.key, err)
	}
	if deleted == 0 {
		return impl.ErrNotHeld.With("release", l.node, l.key, nil)
	}
	return nil
}
