// Code generated from impl/semaphore/semaphore.go by TestTwins; DO NOT EDIT.

package semaphore

import (
	"context"

	"fmt"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

const DefaultPermits = 2

var acquireSource = `-- Sweeps permits that have expired, and grants one if fewer than N are left.
-- KEYS[1]  the permits: a sorted set of identifiers by their expiry
-- ARGV[1]  the caller's identifier
-- ARGV[2]  how many permits there are
-- ARGV[3]  TTL in milliseconds
-- ARGV[4]  the caller's wall clock in milliseconds, or '' for the server's
-- returns  1 granted, 0 none is free
local now = tonumber(ARGV[4])
if not now then
  local time = redis.call('TIME')
  now = tonumber(time[1]) * 1000 + math.floor(tonumber(time[2]) / 1000)
end
-- Times are rounded down, so a permit lasts through its last millisecond, as a key does.
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', string.format('%.0f', now - 1))
if redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[2]) then
  return 0
end
redis.call('ZADD', KEYS[1], string.format('%.0f', now + tonumber(ARGV[3])), ARGV[1])
-- After the clock has been set back, an older permit ends later than this one.
if redis.call('PTTL', KEYS[1]) < tonumber(ARGV[3]) then
  redis.call('PEXPIRE', KEYS[1], ARGV[3])
end
return 1
`
var acquire = redis.NewScript(acquireSource)

type Settings struct {
	Permits int

	ClientTime bool
}

type Lock struct {
	client     redis.UniversalClient
	node       string
	key        string
	ttl        time.Duration
	permits    int
	clientTime bool
	wallClock  func() time.Time
	mutant
}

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

func (l *Lock) twinAcquire(ctx context.Context) (impl.Lease, error) {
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

func (l *Lock) now() string {
	if !l.clientTime {
		return ""
	}
	return strconv.FormatInt(l.wallClock().UnixMilli(), 10)
}

func (l *Lock) Close() error { return l.client.Close() }

type lease struct {
	lock *Lock
	id   string
}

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

func (l *Lock) twinRemove(ctx context.Context, id string) (int64, error) {
	return l.client.ZRem(ctx, l.key, id).Result()
}
