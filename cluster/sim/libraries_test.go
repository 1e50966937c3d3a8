package sim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/pubsub"
	"github.com/holdfast-io/holdfast/impl/signal"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redislock"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redsync"
	"github.com/holdfast-io/holdfast/impl/thirdparty/rueidislock"
	watched "github.com/holdfast-io/holdfast/impl/transaction"
)

// TestLibrariesHearTheSame lets the libraries themselves talk to a redis-server while
// a sim node listens in: every request of theirs has the same answer from both.
func TestLibrariesHearTheSame(t *testing.T) {
	for _, lock := range []struct {
		name string
		new  impl.New
	}{
		{"redsync", redsync.New}, {"redsync+failfast", redsync.NewFailFast}, {"redsync+setnx-on-extend", redsync.NewSetNXOnExtend},
		{"redislock", redislock.New},
		{"rueidislock", rueidislock.New}, {"rueidislock+loop", rueidislock.NewWithLoop}, {"rueidislock+nocache", rueidislock.NewWithoutCache},
		{"transaction", watched.New}, {"signal", signal.New}, {"pubsub", pubsub.New},
	} {
		attempts := 1
		// rueidislock abandons a request that takes over 20 ms, and then waits for a notification
		// that never comes. The requests of an abandoned attempt are compared like all others.
		if strings.HasPrefix(lock.name, "rueidislock") {
			attempts = 3
		}
		for _, protocol := range []int{2, 3} {
			t.Run(fmt.Sprintf("%s/RESP%d", lock.name, protocol), func(t *testing.T) {
				h := newHub(t)
				h.story(t, lock.new, protocol, attempts)
				requests, found := h.differences()
				for _, d := range found {
					t.Error(d)
				}
				if requests < 5 {
					t.Errorf("only %d requests", requests)
				}
				t.Logf("%d requests and their replies compared, %d differences", requests, len(found))
			})
		}
	}
}

// story is what two clients do: one has the lock while the other asks, gives it back,
// and has it again until its time is up. What they are told does not matter here.
func (h *hub) story(t *testing.T, build impl.New, protocol, attempts int) {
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
	acquire := func(lock impl.Lock, patience time.Duration) impl.Lease {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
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
