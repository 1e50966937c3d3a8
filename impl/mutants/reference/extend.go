package reference

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"
)

// extend injects the bugs in whose key is extended, by how much, and what the answer means.
func (l *Lock) extend(ctx context.Context, id string) (bool, error) {
	switch {
	case l.wrong.ExtendBySet:
		err := l.client.Do(ctx, "SET", l.key, id, "PX", l.ttl.Milliseconds()).Err()
		return err == nil, err
	case l.wrong.ExtendByBarePExpire:
		return l.client.PExpire(ctx, l.key, l.ttl).Result()
	case l.wrong.ExtendBySetNX:
		extended, err := l.twinExtend(ctx, id)
		if err != nil || extended {
			return extended, err
		}
		err = l.client.Do(ctx, "SET", l.key, id, "NX", "PX", l.ttl.Milliseconds()).Err()
		if errors.Is(err, redis.Nil) {
			return false, nil
		}
		return err == nil, err
	case l.wrong.RefusedExtendIsYes:
		_, err := l.twinExtend(ctx, id)
		return err == nil, err
	case l.wrong.RefusalIsAnError:
		extended, err := l.twinExtend(ctx, id)
		if !extended && err == nil {
			err = errors.New("not renewed")
		}
		return extended, err
	case l.wrong.AddsUp:
		ttl := l.ttl
		if left, err := l.client.PTTL(ctx, l.key).Result(); err == nil {
			ttl += left
		}
		n, err := extendScript.Run(ctx, l.client, []string{l.key}, id, ttl.Milliseconds()).Int64()
		return n == 1, err
	case l.wrong.FailedExtendDeletes:
		extended, err := l.twinExtend(ctx, id)
		if err != nil {
			_, _ = l.deleteMine(context.WithoutCancel(ctx), "extend", request{id: id, tries: 1}) // its outcome changes nothing
		}
		return extended, err
	}
	return l.twinExtend(ctx, id)
}
