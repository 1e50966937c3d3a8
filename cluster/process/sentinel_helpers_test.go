package process

import (
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// patience is the client timeout in these tests. It is long enough for a busy machine.
const patience = 3 * time.Second

// as returns a Redis client that reaches a node through the given client's proxy.
func as(t *testing.T, w *World, client, node string) *redis.Client {
	t.Helper()
	c := redis.NewClient(&redis.Options{
		Addr: w.Endpoints(client)[node], ClientName: client, MaxRetries: -1,
		DialTimeout: patience, ReadTimeout: patience, DialerRetries: 1,
	})
	t.Cleanup(func() { _ = c.Close() })
	return c
}
