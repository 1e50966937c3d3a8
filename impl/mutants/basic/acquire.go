package basic

import (
	"context"
	_ "embed"
	"errors"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

//go:embed grant_for_nothing.lua
var grantForNothingSource string

var grantForNothing = redis.NewScript(grantForNothingSource)

// Acquire injects the bugs in interpreting the result of set.
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	switch {
	case l.wrong.ReleaseByExpiry:
		return l.acquireStamped(ctx)
	case l.wrong.GetSet:
		return l.acquireByGetSet(ctx)
	case l.wrong.BlindRetry:
		err := l.set(ctx)
		if err == nil || errors.Is(err, redis.Nil) {
			return l.granted(err)
		}
		if again := l.set(ctx); again != nil && !errors.Is(again, redis.Nil) {
			return l.granted(again)
		}
		// The bug: the key is there, so the first try must have put it there. It may as well be
		// another client's.
		return &lease{lock: l}, nil
	case l.wrong.FailOpen:
		if err := l.set(ctx); errors.Is(err, redis.Nil) {
			return l.granted(err)
		}
		return &lease{lock: l}, nil
	case l.wrong.ErrorIsRefusal:
		if l.set(ctx) != nil {
			return l.granted(redis.Nil)
		}
		return &lease{lock: l}, nil
	case l.wrong.LocalHoldStays:
		if l.held.Load() {
			return l.granted(redis.Nil)
		}
		got, err := l.granted(l.set(ctx))
		l.held.Store(err == nil)
		return got, err
	case l.wrong.LeaksSlots:
		select {
		case l.slots <- struct{}{}:
		case <-ctx.Done():
			return nil, impl.FromRedis("acquire", l.node, l.key, ctx.Err())
		}
		got, err := l.granted(l.set(ctx))
		if err == nil { // the bug: a refused call keeps its slot
			<-l.slots
		}
		return got, err
	}
	return l.twinAcquire(ctx)
}

// set injects the bugs in the commands that take the lock.
func (l *Lock) set(ctx context.Context) error {
	switch {
	case l.wrong.NoTTL:
		return l.client.Do(ctx, "SET", l.key, l.id, "NX").Err()
	case l.wrong.ZeroTTL:
		set, err := grantForNothing.Run(ctx, l.client, []string{l.key}, l.id).Int64()
		if err == nil && set == 0 {
			err = redis.Nil
		}
		return err
	case l.wrong.ExpireSeparately:
		if err := l.client.Do(ctx, "SET", l.key, l.id, "NX").Err(); err != nil {
			return err
		}
		return l.client.PExpire(ctx, l.key, l.ttl).Err()
	case l.wrong.WrongUnit:
		return l.client.Do(ctx, "SET", l.key, l.id, "NX", "PX", l.ttl.Nanoseconds()).Err()
	case l.wrong.LooksFirst:
		if n, err := l.client.Exists(ctx, l.key).Result(); err != nil || n > 0 {
			return errors.Join(err, redis.Nil)
		}
		// The bug: somebody may have set it by now.
		return l.client.Set(ctx, l.key, l.id, l.ttl).Err()
	case l.wrong.WaitersProlong:
		pipe := l.client.Pipeline()
		set := pipe.SetNX(ctx, l.key, l.id, 0)
		pipe.PExpire(ctx, l.key, l.ttl) // the bug: the key may belong to another client
		if _, err := pipe.Exec(ctx); err != nil {
			return err
		}
		if !set.Val() {
			return redis.Nil
		}
		return nil
	case l.wrong.RefusedDeletes:
		err := l.twinSet(ctx)
		if err != nil {
			err = errors.Join(err, l.client.Del(ctx, l.key).Err())
		}
		return err
	case l.wrong.DataKey:
		// The application's own write, which happens to be the lock's key.
		if err := l.client.Do(ctx, "SET", l.key, "data", "NX").Err(); err != nil && !errors.Is(err, redis.Nil) {
			return err
		}
	}
	return l.twinSet(ctx)
}
