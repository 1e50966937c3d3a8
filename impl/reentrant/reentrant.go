// Package reentrant implements a lock that its holder may acquire again: a hash from owner to hold
// count, and a second count in the client that saves a round trip.
//
// It is a port of a commonly copied design, weaknesses included, and not a recommendation; see
// impl/reference for a correct lock (which is not reentrant: ownership is per acquisition).
//
// In one respect the port is safer than its original, which clears the local count only after
// Redis has answered the last release. There one failed release makes every later acquire
// succeed without asking Redis. The port clears the count first. The mutant
// count-in-client-only behaves like the original, and the scenario release-fails shows both.
//
// Weaknesses, with the scenarios that demonstrate them:
//
//   - While the local count is above zero, a nested acquire succeeds without contacting
//     Redis, even after the TTL, when another client may hold the lock
//     (slow-work, kleppmann-gc-pause).
//   - Local re-acquires do not raise the count in Redis but their releases
//     lower it, so it falls below the real one. It does not lead to an early
//     delete, since only the last local release deletes, but anybody who reads
//     the key is misled (reentry).
//   - A re-acquire does not lengthen the lease: the inner section may begin a
//     millisecond before the key expires (slow-work, with a nested acquire).
//   - The owner is the lock object: threads that share it are all let in
//     together (shared-lock-object).
//   - A grant that go-redis has sent twice counts 2 in Redis; the key outlives
//     the release until its TTL (partition-holder).
//   - No loss notice, no validity, and acquire does not measure its own
//     duration (kleppmann-gc-pause, pause-during-acquire, delayed-write).
//     [NewFenced] adds a fencing token, which lets a resource reject a late
//     write (kleppmann-fencing).
//   - Safety depends on one node's memory and clock (crash-restart-amnesia,
//     failover-before-replication, kleppmann-clock-jump).
package reentrant

import (
	"context"
	_ "embed"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

//go:embed grant.lua
var grantSource string

//go:embed take_one_off.lua
var takeOneOffSource string

//go:embed release.lua
var releaseSource string

var (
	grant      = redis.NewScript(grantSource)
	takeOneOff = redis.NewScript(takeOneOffSource)
	release    = redis.NewScript(releaseSource)
)

// Lock is one client's lock object.
type Lock struct {
	client redis.UniversalClient
	node   string
	key    string
	id     string
	ttl    time.Duration

	mu    sync.Mutex
	count int // holds of this object, as the client counts them
}

// New builds the lock on the environment's first node. It fails only if [impl.Env.Check] does.
func New(env impl.Env) (impl.Lock, error) {
	if err := env.Check(); err != nil {
		return nil, err
	}
	return &Lock{
		client: env.Nodes[0].Client(env.Nodes[0].Options()),
		node:   env.Nodes[0].Name,
		key:    "reentrant_lock:" + env.Name,
		id:     impl.NewIdentifier(),
		ttl:    env.TTL,
	}, nil
}

// Acquire succeeds immediately if the local count is positive, and otherwise makes one attempt. It
// returns [impl.ErrNotObtained] if another client holds the lock; [impl.FromRedis] classifies other errors.
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	if l.enter() {
		return &lease{lock: l}, nil
	}
	count, err := grant.Run(ctx, l.client, []string{l.key}, l.id, l.ttl.Milliseconds()).Int64()
	if err != nil {
		return nil, impl.FromRedis("acquire", l.node, l.key, err)
	}
	if count == 0 {
		return nil, impl.ErrNotObtained.With("acquire", l.node, l.key, nil)
	}
	l.mu.Lock()
	l.count++
	l.mu.Unlock()
	return &lease{lock: l}, nil
}

// enter adds a hold locally if there is one already, and reports whether it did. It does not
// look at the time: the lease may have ended long ago.
func (l *Lock) enter() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count == 0 {
		return false
	}
	l.count++
	return true
}

// leave decrements the local count and returns its previous value.
func (l *Lock) leave() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.count
	l.count = max(l.count-1, 0)
	return before
}

// Close closes the client's connections. Leases expire after their TTL.
func (l *Lock) Close() error { return l.client.Close() }

type lease struct{ lock *Lock }

// Release removes one hold, in the client and in Redis, and deletes the key with the client's
// last one. The client counts the hold as gone also when Redis cannot be asked. Errors:
// [impl.ErrNotHeld] when the key is not this object's, otherwise as classified by
// [impl.FromRedis].
func (s *lease) Release(ctx context.Context) error {
	l := s.lock
	script, args := release, []any{l.id, l.ttl.Milliseconds()}
	if l.leave() > 1 {
		script, args = takeOneOff, []any{l.id}
	}
	done, err := script.Run(ctx, l.client, []string{l.key}, args...).Int64()
	if err != nil {
		return impl.FromRedis("release", l.node, l.key, err)
	}
	if done == 0 {
		return impl.ErrNotHeld.With("release", l.node, l.key, nil)
	}
	return nil
}
