package confirm

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// piped takes its lock in a pipeline. Its client has a hook, as many have for metrics.
type piped struct {
	client *redis.Client
	key    string
	ttl    time.Duration
	tries  int
	// drawing makes it wait for a random time, of a source that nobody can seed.
	drawing bool
}

func build(env impl.Env, drawing bool) (impl.Lock, error) {
	l := &piped{client: redis.NewClient(env.Nodes[0].Options()), key: "piped:" + env.Name, ttl: env.TTL, drawing: drawing}
	l.client.AddHook(metrics{})
	return l, nil
}

func newPiped(env impl.Env) (impl.Lock, error)   { return build(env, false) }
func newDrawing(env impl.Env) (impl.Lock, error) { return build(env, true) }

func (l *piped) Acquire(ctx context.Context) (impl.Lease, error) {
	l.tries++
	if l.drawing && l.tries > 2 {
		time.Sleep(rand.N(time.Second))
	}
	id := impl.NewIdentifier()
	pipe := l.client.Pipeline()
	pipe.SetNX(ctx, l.key, id, l.ttl+time.Millisecond)
	holder := pipe.Get(ctx, l.key)
	_, err := pipe.Exec(ctx)
	if err != nil {
		return nil, impl.FromRedis("acquire", "n1", l.key, err)
	}
	if holder.Val() != id {
		return nil, impl.ErrNotObtained.With("acquire", "n1", l.key, nil)
	}
	return pipedLease{l, id}, nil
}

func (l *piped) Close() error { return l.client.Close() }

type pipedLease struct {
	*piped
	id string
}

func (s pipedLease) Release(ctx context.Context) error {
	return deleteIfMine.Run(ctx, s.client, []string{s.key}, s.id).Err()
}

var deleteIfMine = redis.NewScript(`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`)

// metrics is a hook that does nothing but call.
type metrics struct{}

func (metrics) DialHook(next redis.DialHook) redis.DialHook { return next }

func (metrics) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error { return next(ctx, cmd) }
}

func (metrics) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error { return next(ctx, cmds) }
}
