package app_test

import (
	"context"
	"net"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app/runner"
)

// connector returns a client of the Redis at an address. It does not retry.
type connector func(address string) *redis.Client

// connectingFunc is like [runner.Func], for a function that chooses its servers.
type connectingFunc func(context.Context, runner.Env, connector) error

func (connectingFunc) Prepare(int, runner.Origin, *runner.Setting) {}

func (f connectingFunc) Start(c *runner.Client) runner.Instance {
	return runner.Func(func(ctx context.Context, e runner.Env) error {
		return f(context.WithoutCancel(ctx), e, func(address string) *redis.Client {
			o := e.Options()
			o.MaxRetries, o.DialerRetries = -1, 1
			o.Dialer = func(ctx context.Context, _, _ string) (net.Conn, error) {
				return e.Dial(ctx, "tcp", address)
			}
			return redis.NewClient(o)
		})
	}).Start(c)
}
