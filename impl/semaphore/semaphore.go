// Package semaphore implements a lock with several holders: at most N permits in a sorted set,
// each scored by its expiry time. Acquire first removes the expired permits.
//
// It is a port of a commonly copied design, weaknesses included, and not a recommendation.
// [New] takes the scores from the server's clock; [NewWithClientTime] takes them from the
// clients' clocks, as most articles do.
//
// Weaknesses, with the scenarios that demonstrate them; the package's tests cover all:
//
//   - With client time, a client whose clock is ahead removes valid permits, so there are more
//     holders than permits, and a client whose clock is behind has its permits removed early
//     (permits-client-clock). Delayed requests have the same effect as a slow clock (permits).
//   - With either clock, the same happens when the server's clock jumps (permits-clock-jump).
//   - go-redis retries an acquire whose reply was lost, and the retry finds its own permit. If
//     that was the last permit, the acquire fails and the permit is lost for a TTL; otherwise
//     it is correctly granted again.
//   - Releasing an expired permit that has not been removed yet reports success.
//   - Like basic, it reports neither loss nor expiry, has no fencing token, does not measure
//     the duration of acquire, and depends on one node's memory.
package semaphore

import (
	"context"
	_ "embed"
	"fmt"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// DefaultPermits is how many permits [New] has.
const DefaultPermits = 2

//go:embed acquire.lua
var acquireSource string

var acquire = redis.NewScript(acquireSource)

// Settings of the lock.
type Settings struct {
	// Permits is how many holders there may be; [DefaultPermits] if it is zero.
	// All clients must agree on it.
	Permits int
	// ClientTime takes the clients' wall clocks for the scores.
	ClientTime bool
}

// Lock is one client's lock object. It implements [impl.Semaphore].
type Lock struct {
	client     redis.UniversalClient
	node       string
	key        string
	ttl        time.Duration
	permits    int
	clientTime bool
	wallClock  func() time.Time
}

// New builds the lock on the environment's first node, with server time. It fails only if
// [impl.Env.Check] does.
func New(env impl.Env) (impl.Lock, error) { return NewWithSettings(env, Settings{}) }

// NewWithClientTime is [New] with the clients' clocks.
func NewWithClientTime(env impl.Env) (impl.Lock, error) {
	return NewWithSettings(env, Settings{ClientTime: true})
}

// NewWithSettings is like [New], with settings. It also fails if Permits is negative.
func NewWithSettings(env impl.Env, s Settings) (impl.Lock, error) {
	if err := env.Check(); err != nil {
		return nil, err
	}
	if s.Permits < 0 {
		return nil, fmt.Errorf("lock %q of client %q: %d permits", env.Name, env.Client, s.Permits)
	}
	if s.Permits == 0 {
		s.Permits = DefaultPermits
	}
	return &Lock{
		client:     env.Nodes[0].Client(env.Nodes[0].Options()),
		node:       env.Nodes[0].Name,
		key:        "semaphore:" + env.Name,
		ttl:        env.TTL,
		permits:    s.Permits,
		clientTime: s.ClientTime,
		wallClock:  env.WallClock,
	}, nil
}

// Permits is how many holders there may be.
func (l *Lock) Permits() int { return l.permits }

// Acquire makes one attempt for a permit. Errors: [impl.ErrNotObtained] when all are taken;
// otherwise as classified by [impl.FromRedis].
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	id := impl.NewIdentifier()
	granted, err := acquire.Run(ctx, l.client, []string{l.key},
		id, l.permits, l.ttl.Milliseconds(), l.now()).Int64()
	if err != nil {
		return nil, impl.FromRedis("acquire", l.node, l.key, err)
	}
	if granted == 0 {
		return nil, impl.ErrNotObtained.With("acquire", l.node, l.key, nil)
	}
	return &lease{lock: l, id: id}, nil
}

// now is the time that the script is to use, empty for the server's own.
func (l *Lock) now() string {
	if !l.clientTime {
		return ""
	}
	return strconv.FormatInt(l.wallClock().UnixMilli(), 10)
}

// Close closes the client's connections. Leases expire after their TTL.
func (l *Lock) Close() error { return l.client.Close() }

type lease struct {
	lock *Lock
	id   string
}

// Release returns the permit. Errors: [impl.ErrNotHeld] when it has been swept, otherwise as
// classified by [impl.FromRedis].
func (s *lease) Release(ctx context.Context) error {
	l := s.lock
	removed, err := l.remove(ctx, s.id)
	if err != nil {
		return impl.FromRedis("release", l.node, l.key, err)
	}
	if removed == 0 {
		return impl.ErrNotHeld.With("release", l.node, l.key, nil)
	}
	return nil
}

func (l *Lock) remove(ctx context.Context, id string) (int64, error) {
	return l.client.ZRem(ctx, l.key, id).Result()
}
