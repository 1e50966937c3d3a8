package basic

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// waitShare limits the wait for a replica to TTL/waitShare, so that most of the lease remains.
const waitShare = 10

// NewWaiting is like New, but sends WAIT after each grant and releases it unless one replica
// acknowledges it. Without a replica, the lock is never granted.
func NewWaiting(env impl.Env) (impl.Lock, error) {
	l, err := build(env)
	if err != nil {
		return nil, err
	}
	l.replicas = 1
	return l, nil
}

// acquireWaiting sends SET and WAIT in one pipeline, since WAIT is about what its
// own connection has written. Errors are those of Acquire; a grant that no replica
// acknowledged in time is deleted again and is [impl.ErrNotObtained].
func (l *Lock) acquireWaiting(ctx context.Context) (impl.Lease, error) {
	var set, wait *redis.Cmd
	// The pipeline returns only the first error, so each command's is checked below.
	_, _ = l.client.Pipelined(ctx, func(p redis.Pipeliner) error {
		set = p.Do(ctx, "SET", l.key, l.id, "NX", "PX", l.ttl.Milliseconds())
		wait = p.Do(ctx, "WAIT", l.replicas, max(1, (l.ttl/waitShare).Milliseconds()))
		return nil
	})
	lease, err := l.granted(set.Err())
	if err != nil {
		return nil, err
	}
	acknowledged, err := wait.Int()
	if err != nil {
		return nil, impl.FromRedis("acquire", l.node, l.key, err)
	}
	if acknowledged >= l.replicas {
		return lease, nil
	}
	// The key blocks all clients until it is deleted or expires, so a failed delete is reported.
	if _, err := l.delete(ctx); err != nil {
		return nil, impl.FromRedis("acquire", l.node, l.key, err)
	}
	return nil, impl.ErrNotObtained.With("acquire", l.node, l.key, errNoReplica)
}

var errNoReplica = errors.New("no replica acknowledged the grant in time")
