// Package basic implements the lock that most articles show first: SET NX PX with a random
// value, and a script that deletes the key only if the value still matches.
//
// It is a port of a commonly copied design, weaknesses included, and not a recommendation; see
// impl/reference for a correct version.
//
// Weaknesses, with the scenarios that demonstrate them:
//
//   - It reports neither loss nor expiry, so a holder that is paused or works longer than the
//     TTL continues while the next client holds the lock (slow-work, kleppmann-gc-pause).
//     Articles claim a high tolerance of GC pauses; no lock with a TTL has any.
//   - Acquire does not measure its own duration, so a reply that arrives after the TTL still
//     counts as a grant (pause-during-acquire).
//   - A delayed write can overwrite the next holder's (delayed-write), and without a fencing
//     token the resource cannot detect that. [NewFenced] adds a token, which lets the resource
//     reject the write (kleppmann-fencing).
//   - Safety depends on one node's memory and clock: a restart without data, the promotion of
//     a lagging replica, or a clock jump leads to two holders (crash-restart-amnesia,
//     failover-before-replication, kleppmann-clock-jump).
//   - go-redis retries automatically. If the first SET NX is applied and its reply is lost,
//     the retry finds its own key and reports that another client holds the lock, and the key
//     stays until it expires. Likewise, a retried release may report "not held" after its
//     first attempt deleted the key (partition-holder).
//   - [NewWaiting] waits after each grant until a replica has the key. That narrows the
//     failover window but does not close it, because another replica may be promoted
//     (failover-lagging-replica).
//   - The identifier belongs to the lock object, not to the acquisition, so releasing an old
//     lease deletes a newer one of the same object (slow-work, with threads that share one
//     object).
package basic

import (
	"context"
	_ "embed"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

//go:embed delete_if_mine.lua
var deleteIfMineSource string

//go:embed grant_with_fence.lua
var grantWithFenceSource string

var (
	deleteIfMine   = redis.NewScript(deleteIfMineSource)
	grantWithFence = redis.NewScript(grantWithFenceSource)
)

// Lock is one client's lock object.
type Lock struct {
	client redis.UniversalClient
	node   string
	key    string
	id     string
	ttl    time.Duration
	fence  string // key of the fence counter, empty without fences
	// replicas that must have a grant before it counts; 0 waits for none.
	replicas int
	// usesDelex: the key is deleted with DELEX, not with a script.
	usesDelex bool
}

// New builds the lock on the environment's first node. It fails only if [impl.Env.Check]
// does.
func New(env impl.Env) (impl.Lock, error) {
	l, err := build(env)
	if err != nil {
		return nil, err // not l: a nil *Lock in an interface is not nil
	}
	return l, nil
}

// NewFenced is like New, but the acquire script also increments a fencing token.
// Its leases implement [impl.Fencer].
func NewFenced(env impl.Env) (impl.Lock, error) {
	l, err := build(env)
	if err != nil {
		return nil, err
	}
	l.fence = "fence:" + env.Name
	return l, nil
}

// NewWithDelex is like New, but releases with DELEX IFEQ, as the Redis documentation has it since Redis 8.4.
func NewWithDelex(env impl.Env) (impl.Lock, error) {
	l, err := build(env)
	if err != nil {
		return nil, err
	}
	l.usesDelex = true
	return l, nil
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

// Acquire makes one attempt and does not wait. Errors: [impl.ErrNotObtained] when the key
// exists, whoever wrote it; otherwise as classified by [impl.FromRedis].
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	if l.fence != "" {
		return l.acquireFenced(ctx)
	}
	if l.replicas > 0 {
		return l.acquireWaiting(ctx)
	}
	return l.granted(l.set(ctx))
}

// set creates the key, or returns redis.Nil if it exists. It sends a raw SET,
// because SetNX uses EX for whole seconds and the TTL must be sent in
// milliseconds.
func (l *Lock) set(ctx context.Context) error {
	// BoolCmd reports a refusal as false, not as an error, so go-redis skips its retry check.
	set := redis.NewBoolCmd(ctx, "SET", l.key, l.id, "NX", "PX", l.ttl.Milliseconds())
	if err := l.client.Process(ctx, set); err != nil || set.Val() {
		return err
	}
	return redis.Nil
}

// granted turns the reply to a SET NX into a lease or an error.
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

// Close closes the client's connections. Leases expire after their TTL.
func (l *Lock) Close() error { return l.client.Close() }

type lease struct{ lock *Lock }

// Release deletes the key if it carries this object's identifier. Errors:
// [impl.ErrNotHeld] when it does not, otherwise as classified by
// [impl.FromRedis].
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

func (l *Lock) delete(ctx context.Context) (int64, error) {
	if l.usesDelex {
		return l.client.Do(ctx, "DELEX", l.key, "IFEQ", l.id).Int64()
	}
	return deleteIfMine.Run(ctx, l.client, []string{l.key}, l.id).Int64()
}

type fencedLease struct {
	lease
	fence uint64
}

// Fence returns the fencing token that the acquire script issued.
func (s *fencedLease) Fence() uint64 { return s.fence }
