package basic

import (
	"context"
	"errors"
	"strings"

	"github.com/redis/go-redis/v9"
)

// delete injects the bugs in which key a release deletes, and in the result that
// it reports.
func (l *Lock) delete(ctx context.Context) (int64, error) {
	switch {
	case l.wrong.ReleaseWithoutOwnerCheck:
		return l.client.Del(ctx, l.key).Result()
	case l.wrong.ReleaseGetThenDel:
		return l.deleteIf(ctx, func(owner string) bool { return owner == l.id })
	case l.wrong.ReleaseByExpiry:
		return l.deleteIf(ctx, func(owner string) bool { return owner != "" && expiryIn(owner) >= expiryIn(l.id) })
	case l.wrong.IdentifierByPrefix:
		return l.deleteIf(ctx, func(owner string) bool { return strings.HasPrefix(owner, sharedPrefix) })
	case l.wrong.NoEvalFallback:
		return l.deleteWithoutFallback(ctx)
	case l.wrong.ReleaseOfAnotherKey:
		_, bare, _ := strings.Cut(l.key, ":")
		return 1, deleteIfMine.Run(ctx, l.client, []string{bare}, l.id).Err()
	case l.wrong.LocalHoldStays:
		deleted, err := l.twinDelete(ctx)
		if deleted == 1 {
			l.held.Store(false)
		}
		return deleted, err
	case l.wrong.RefusedReleaseIsYes:
		_, err := l.twinDelete(ctx)
		return 1, err
	case l.wrong.ReleaseJudgedByExistence:
		if _, err := l.twinDelete(ctx); err != nil {
			return 0, err
		}
		left, err := l.client.Exists(ctx, l.key).Result()
		return 1 - left, err
	}
	return l.twinDelete(ctx)
}

// deleteIf asks and deletes in two commands; between them the key may expire and
// become another's.
func (l *Lock) deleteIf(ctx context.Context, mine func(owner string) bool) (int64, error) {
	owner, err := l.client.Get(ctx, l.key).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		return 0, err
	}
	if !mine(owner) {
		return 0, nil
	}
	return l.client.Del(ctx, l.key).Result()
}

// deleteWithoutFallback loads the script once and then trusts the server to
// keep it; a restart or a SCRIPT FLUSH makes every later release fail.
func (l *Lock) deleteWithoutFallback(ctx context.Context) (int64, error) {
	var err error
	l.loadOnce.Do(func() { err = deleteIfMine.Load(ctx, l.client).Err() })
	if err != nil {
		return 0, err
	}
	return deleteIfMine.EvalSha(ctx, l.client, []string{l.key}, l.id).Int64()
}
