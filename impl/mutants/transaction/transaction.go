// Package transaction is impl/transaction with a selectable bug. The buggy step is here; the
// others are copied from that package into twin_*.go.
package transaction

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes selects classic bugs for the harness to detect. The zero value selects none.
type Mistakes struct {
	// WatchesLate looks whose key it is before it watches it: what happens in
	// between goes unnoticed.
	WatchesLate bool
}

type mutant struct{ wrong Mistakes }

// New builds the lock with the selected bugs.
func New(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	lock, err := twinNew(env)
	if err != nil {
		return nil, err
	}
	l := lock.(*Lock)
	l.wrong = wrong
	return l, nil
}

// Release with WatchesLate looks first, and watches then.
func (s *lease) Release(ctx context.Context) error {
	l := s.lock
	if !l.wrong.WatchesLate {
		return s.twinRelease(ctx)
	}
	id, err := l.client.Get(ctx, l.key).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		return impl.FromRedis("release", l.node, l.key, err)
	}
	err = l.client.Watch(ctx, func(tx *redis.Tx) error {
		if id != s.id {
			return redis.Nil
		}
		_, err := tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Del(ctx, l.key).Err() })
		return err
	}, l.key)
	switch {
	case errors.Is(err, redis.TxFailedErr), errors.Is(err, redis.Nil):
		return impl.ErrNotHeld.With("release", l.node, l.key, nil)
	case err != nil:
		return impl.FromRedis("release", l.node, l.key, err)
	}
	return nil
}
