package typical

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
)

var deleteIfMine = redis.NewScript(
	`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`)

// fixedLock is the lock of examples/orders: SET NX PX with a random token, and compare-and-delete.
type fixedLock struct {
	client *redis.Client
	key    string
	ttl    time.Duration
	bug    bug
}

func newFixedLock(env holdfast.Env, b bug) *fixedLock {
	return &fixedLock{client: redis.NewClient(env.Nodes[0].Options()), key: "orders:" + env.Name, ttl: env.TTL, bug: b}
}

func (l *fixedLock) Close() error { return l.client.Close() }

func (l *fixedLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	token := rand.Text()
	if l.bug == tokenForAll {
		token = "KQ7XW2MZ4RT6YB3NC5VD7HJ2LP"
	}
	set := []any{"SET", l.key, token, "NX"}
	switch l.bug {
	case secondsForMilliseconds:
		set = append(set, "PX", int(l.ttl.Seconds()))
	case millisecondsForSeconds:
		set = append(set, "EX", l.ttl.Milliseconds())
	case separateExpire:
	default:
		set = append(set, "PX", l.ttl.Milliseconds())
	}
	err := l.client.Do(ctx, set...).Err()
	if errors.Is(err, redis.Nil) {
		return nil, holdfast.ErrNotObtained
	}
	if err == nil && l.bug == separateExpire {
		err = l.client.PExpire(ctx, l.key, l.ttl).Err()
	}
	if err != nil {
		return nil, err
	}
	return &fixedLease{l, token}, nil
}

type fixedLease struct {
	lock  *fixedLock
	token string
}

func (s *fixedLease) Release(ctx context.Context) error {
	if s.token == "" {
		return holdfast.ErrNotHeld
	}
	deleted, err := s.lock.delete(ctx, s.token)
	if err == nil || s.lock.bug == tokenForgottenOnError {
		s.token = ""
	}
	if err == nil && deleted == 0 {
		return holdfast.ErrNotHeld
	}
	return err
}

func (l *fixedLock) delete(ctx context.Context, token string) (int64, error) {
	if l.bug == releaseWithoutOwnerCheck {
		return l.client.Del(ctx, l.key).Result()
	}
	return deleteIfMine.Run(ctx, l.client, []string{l.key}, token).Int64()
}
