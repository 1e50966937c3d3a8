// Command locks is holdfast's command line for go-zero's RedisLock.
package main

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	goredis "github.com/redis/go-redis/v9"
	"github.com/zeromicro/go-zero/core/logx"
	"github.com/zeromicro/go-zero/core/stores/redis"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/cli"
)

func main() {
	logx.Disable()
	cli.Main(holdfast.Config{Name: "go-zero", New: newLock})
}

var stores atomic.Int64

func newLock(env holdfast.Env) (holdfast.Lock, error) {
	if env.TTL%time.Second != 0 {
		return nil, fmt.Errorf("the TTL %s is not a whole number of seconds", env.TTL)
	}
	// go-zero keeps one client for each address. This one has no port, so only the hook can dial it.
	address := fmt.Sprint("store-", stores.Add(1))
	return &lock{env: env, store: redis.New(address, redis.WithHook(dialer{env.Nodes[0]}))}, nil
}

// dialer connects go-zero's own client to the simulator.
type dialer struct{ node holdfast.Node }

func (d dialer) DialHook(goredis.DialHook) goredis.DialHook {
	return func(ctx context.Context, _, _ string) (net.Conn, error) { return d.node.Dial(ctx) }
}

func (dialer) ProcessHook(next goredis.ProcessHook) goredis.ProcessHook { return next }

func (dialer) ProcessPipelineHook(next goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return next
}

type lock struct {
	env   holdfast.Env
	store *redis.Redis
}

func (l *lock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	held := redis.NewRedisLock(l.store, l.env.Name)
	held.SetExpire(int(l.env.TTL / time.Second))
	ok, err := held.AcquireCtx(ctx)
	if err := outcome(ok, err, holdfast.ErrNotObtained); err != nil {
		return nil, err
	}
	return lease{held}, nil
}

type lease struct{ held *redis.RedisLock }

// Extend acquires again, which is how a RedisLock is renewed.
func (l lease) Extend(ctx context.Context) error {
	ok, err := l.held.AcquireCtx(ctx)
	return outcome(ok, err, holdfast.ErrNotHeld)
}

func (l lease) Release(ctx context.Context) error {
	ok, err := l.held.ReleaseCtx(ctx)
	return outcome(ok, err, holdfast.ErrNotHeld)
}

// outcome turns go-zero's two results into one error.
func outcome(ok bool, err, refusal error) error {
	if err == nil && !ok {
		return refusal
	}
	return err
}
