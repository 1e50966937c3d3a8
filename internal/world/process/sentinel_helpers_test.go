package process

import (
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// clientTimeout is the client timeout in these tests. It is long enough for a busy machine.
const clientTimeout = 3 * time.Second

// as returns a Redis client that reaches a node through the given client's proxy.
func as(t *testing.T, w *World, client, node string) *redis.Client {
	t.Helper()
	c := redis.NewClient(&redis.Options{
		Addr: w.Endpoints(client)[node], ClientName: client, MaxRetries: -1,
		DialTimeout: clientTimeout, ReadTimeout: clientTimeout, DialerRetries: 1,
	})
	t.Cleanup(func() { _ = c.Close() })
	return c
}
