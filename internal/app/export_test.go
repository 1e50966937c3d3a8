package app

import (
	"context"
	"net"

	"github.com/redis/go-redis/v9"
)

// Connect returns a client of the Redis at an address. It does not retry.
type Connect func(address string) *redis.Client

// ConnectingFunc is like [Func], for a function that chooses its servers.
type ConnectingFunc func(context.Context, Env, Connect) error

func (ConnectingFunc) Prepare(int, Origin, *Setting) {}

func (f ConnectingFunc) Start(c *Client) Instance {
	return Func(func(ctx context.Context, e Env) error {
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
