package sim

import (
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// exerciseLock runs two clients: one holds the lock while the other tries it, releases it, and takes it again
// until it expires. The results of the calls do not matter here.
func (h *hub) exerciseLock(t *testing.T, build impl.New, protocol, attempts int) {
	var locks []impl.Lock
	for _, client := range []string{"c1", "c2"} {
		lock, err := build(h.env(client, protocol))
		if err != nil {
			t.Fatal(err)
		}
		if c, ok := lock.(io.Closer); ok {
			defer c.Close()
		}
		locks = append(locks, lock)
	}
	acquire := func(lock impl.Lock, timeout time.Duration) impl.Lease {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		lease, err := lock.Acquire(ctx)
		if err != nil && !errors.Is(err, impl.ErrNotObtained) && !errors.Is(err, impl.ErrUnknownOutcome) {
			t.Errorf("acquire: %v", err)
		}
		return lease
	}
	acquireFree := func(lock impl.Lock) impl.Lease {
		for range attempts {
			if lease := acquire(lock, 10*time.Second); lease != nil {
				return lease
			}
		}
		t.Fatal("the lock was free and not obtained")
		return nil
	}
	end := func(lease impl.Lease) {
		if e, ok := lease.(impl.Extender); ok {
			_ = e.Extend(t.Context())
		}
		_ = lease.Release(t.Context())
	}
	first := acquireFree(locks[0])
	if acquire(locks[1], 100*time.Millisecond) != nil {
		t.Error("two have the lock")
	}
	end(first)
	second := acquireFree(locks[1])
	h.advance(time.Minute)
	watch := redis.NewClient(h.env("c3", protocol).Nodes[0].Options())
	defer watch.Close()
	if keys, err := watch.Keys(t.Context(), "*").Result(); err != nil || len(keys) > 1 {
		t.Errorf("keys after a minute: %q, %v", keys, err)
	}
	end(acquireFree(locks[0]))
	end(second)
}
