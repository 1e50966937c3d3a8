// Package watchdog implements a self-renewing lock: SET NX PX, polled until it succeeds,
// followed by a background renewal every third of the TTL until release.
//
// It is a port of a commonly copied design, weaknesses included, and not a recommendation; see
// impl/reference for a correct version.
//
// Weaknesses, with the scenarios that demonstrate them:
//
//   - Renewal stops permanently at the first error, although the lease has time for more
//     attempts (renewal-blip, node-stall).
//   - The holder is not notified when renewal stops or the lease is lost, and keeps working
//     while the next client holds the lock (renewal-blip, partition-holder,
//     kleppmann-gc-pause).
//   - A pause also stops the renewer, and the late write is sent when the holder resumes
//     (kleppmann-gc-pause, delayed-write). [NewFenced] adds a fencing token, which lets a
//     resource reject it (kleppmann-fencing).
//   - Like basic, Acquire does not measure its own duration (pause-during-acquire).
//   - Safety depends on one node's memory and clock (crash-restart-amnesia,
//     failover-before-replication, kleppmann-clock-jump).
//   - The identifier belongs to the lock object, so a release that arrives late deletes that
//     object's next hold (holdfast explore watchdog).
//   - Its author calls it reentrant, but it is not: a second acquire by the holder waits for
//     itself until the wait limit (calm, with a nested acquire).
//   - The lease of a stuck holder never expires, because it is renewed as long as the process
//     lives (slow-work shows the benefit of the same behavior).
package watchdog

import (
	"context"
	_ "embed"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/internal/renewer"
)

// joinLimit is how long Release waits for a renewal that is under way.
const joinLimit = 2 * time.Second

// WaitLimit is how long Acquire waits.
const WaitLimit = 30 * time.Second

//go:embed delete_if_mine.lua
var deleteIfMineSource string

//go:embed extend_if_mine.lua
var extendIfMineSource string

var (
	deleteIfMine = redis.NewScript(deleteIfMineSource)
	extendIfMine = redis.NewScript(extendIfMineSource)
)

// Lock is one client's lock object.
type Lock struct {
	client    redis.UniversalClient
	node      string
	key       string
	id        string
	ttl       time.Duration
	interval  time.Duration // between two renewals
	pollEvery time.Duration
	waitLimit time.Duration
	renewers  renewer.Owner
}

// New builds the lock on the environment's first node. It fails only if [impl.Env.Check] does.
func New(env impl.Env) (impl.Lock, error) {
	if err := env.Check(); err != nil {
		return nil, err
	}
	return &Lock{
		client:    env.Nodes[0].Client(env.Nodes[0].Options()),
		node:      env.Nodes[0].Name,
		key:       "watchdog_lock:" + env.Name,
		id:        impl.NewIdentifier(),
		ttl:       env.TTL,
		interval:  env.TTL / 3,
		pollEvery: 100 * time.Millisecond,
		waitLimit: WaitLimit,
	}, nil
}

// Acquire polls every 100 ms and waits for 30 s at most, or until ctx ends. Errors:
// [impl.ErrNotObtained] when the wait limit passes; otherwise the first failure, including an
// ended ctx, as classified by [impl.FromRedis].
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	if err := l.poll(ctx, l.set); err != nil {
		return nil, err
	}
	return l.granted(), nil
}

// poll repeats an attempt for as long as it returns redis.Nil, up to the wait limit.
func (l *Lock) poll(ctx context.Context, attempt func(context.Context) error) error {
	for start := time.Now(); ; {
		err := attempt(ctx)
		if err == nil {
			return nil
		}
		if !errors.Is(err, redis.Nil) {
			return impl.FromRedis("acquire", l.node, l.key, err)
		}
		if time.Since(start)+l.pollEvery > l.waitLimit {
			return impl.ErrNotObtained.With("acquire", l.node, l.key, nil)
		}
		if err := wait.For(ctx, l.pollEvery); err != nil {
			return impl.FromRedis("acquire", l.node, l.key, err)
		}
	}
}

// set writes the key if there is none; redis.Nil means that there is one.
func (l *Lock) set(ctx context.Context) error {
	return l.client.Do(ctx, "SET", l.key, l.id, "NX", "PX", l.ttl.Milliseconds()).Err()
}

// granted is the lease of a key that was set, with its renewal.
func (l *Lock) granted() *lease {
	return &lease{lock: l, renewer: l.renewers.Start(l.interval, l.renew)}
}

func (l *Lock) renew(ctx context.Context) error {
	extended, err := extendIfMine.Run(ctx, l.client, []string{l.key}, l.id, l.ttl.Milliseconds()).Int64()
	if err == nil && extended == 1 {
		return nil
	}
	return impl.ErrRenewalFailed.With("renew", l.node, l.key, err)
}

// Close stops the renewals of leases that were not released, closes the
// client's connections and waits for the renewals to end.
func (l *Lock) Close() error {
	l.renewers.Cancel()
	err := l.client.Close()
	l.renewers.Wait()
	return err
}

type lease struct {
	lock    *Lock
	renewer *renewer.Renewer
}

// RenewalErr is what ended the renewal before the release, if anything did.
func (s *lease) RenewalErr() error { return s.renewer.Failed() }

// Release stops the renewal, waits for it (2 s at most) and deletes the key if it carries this
// object's identifier. Errors: [impl.ErrNotHeld] when it does not, otherwise as classified by
// [impl.FromRedis].
func (s *lease) Release(ctx context.Context) error {
	// A renewal that hangs longer than the limit can do no harm to the next
	// holder: its script asks whose key it is.
	s.renewer.Stop(joinLimit)
	return s.lock.delete(ctx)
}

func (l *Lock) delete(ctx context.Context) error {
	deleted, err := deleteIfMine.Run(ctx, l.client, []string{l.key}, l.id).Int64()
	if err != nil {
		return impl.FromRedis("release", l.node, l.key, err)
	}
	if deleted == 0 {
		return impl.ErrNotHeld.With("release", l.node, l.key, nil)
	}
	return nil
}
