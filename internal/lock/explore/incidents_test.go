package explore

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// The bugs that a [flawed] lock can have.
const (
	callersContext = "release uses the caller's context"
	closeDeletes   = "close deletes the key"
	clearedLate    = "the token is cleared after the release"
	oneToken       = "all locks of a client share one token variable"
	fromReply      = "an extension is counted from its reply"
	needsBoth      = "release fails if its second key is gone"
	blindCleanup   = "a failed acquire deletes the key"
)

// flawed is a lock with two keys and at most one bug.
type flawed struct {
	bug  string
	c    *redis.Client
	keys []string
	ttl  time.Duration
	// last is the latest token, under the key slot.
	last *sync.Map
	slot any
}

func (l *flawed) Close() error {
	if l.bug == closeDeletes {
		l.c.Del(context.Background(), l.keys...)
	}
	return l.c.Close()
}

func (l *flawed) Acquire(ctx context.Context) (impl.Lease, error) {
	const take = `if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end redis.call("SET", KEYS[2], 1, "PX", ARGV[2]) return 1`
	lease := &flawedLease{l, rand.Text(), time.Now().Add(l.ttl)}
	switch n, err := l.c.Eval(ctx, take, l.keys, lease.token, l.ttl.Milliseconds()).Int(); {
	case err != nil:
		if l.bug == blindCleanup {
			l.c.Del(ctx, l.keys[0])
		}
		return nil, err
	case n == 0:
		return nil, impl.ErrNotObtained
	}
	l.last.Store(l.slot, lease.token)
	return lease, nil
}

// flawedLease has ExtendFor and no Extend.
type flawedLease struct {
	*flawed
	token string
	until time.Time
}

func (l *flawedLease) Until() time.Time { return l.until }

func (l *flawedLease) ExtendFor(ctx context.Context, ttl time.Duration) error {
	const extend = `if redis.call("GET", KEYS[1]) ~= ARGV[1] then return 0 end return redis.call("PEXPIRE", KEYS[1], ARGV[2])`
	from := time.Now()
	n, err := l.c.Eval(ctx, extend, l.keys[:1], l.token, ttl.Milliseconds()).Int()
	if err != nil || n == 0 {
		return errors.Join(err, errors.New("not extended"))
	}
	if l.bug == fromReply {
		from = time.Now()
	}
	l.until = from.Add(ttl)
	return nil
}

func (l *flawedLease) Release(ctx context.Context) error {
	const free = `if redis.call("GET", KEYS[1]) ~= ARGV[1] then return 0 end return redis.call("DEL", KEYS[1], KEYS[2])`
	token := l.token
	if l.bug != callersContext {
		ctx = context.WithoutCancel(ctx)
	}
	if l.bug == clearedLate || l.bug == oneToken {
		last, ok := l.last.Load(l.slot)
		if !ok {
			return errors.New("no token")
		}
		token = last.(string)
		defer l.last.Delete(l.slot)
	}
	if l.bug == needsBoth {
		if err := l.c.Get(ctx, l.keys[1]).Err(); err != nil {
			return err
		}
	}
	return l.c.Eval(ctx, free, l.keys, token).Err()
}
