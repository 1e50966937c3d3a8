package watchdog_test

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/watchdog"
	"github.com/holdfast-io/holdfast/internal/testkit/redistest"
)

const (
	ttl = 9 * time.Second
	key = "watchdog_lock:job"
)

func client(t *testing.T, n *redistest.Node) impl.Lock {
	t.Helper()
	return redistest.Client(t)(watchdog.New(redistest.Env(ttl, n)))
}

func TestRenews(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := redistest.Start(t, 1)[0]
		lease := redistest.Acquire(t, client(t, n))
		time.Sleep(10*ttl + time.Second)
		if got := n.TTL(key); got <= ttl/2 {
			t.Errorf("TTL %v after ten leases", got)
		}
		if err := lease.Release(t.Context()); err != nil {
			t.Errorf("release: %v", err)
		}
		commands := n.CommandCount()
		time.Sleep(10 * ttl)
		if got := n.CommandCount(); got != commands {
			t.Errorf("%d commands after the release", got-commands)
		}
	})
}

// One failed renewal stops all, although there was time for two more. A documented weakness.
func TestGivesUpAtTheFirstError(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := redistest.Start(t, 1)[0]
		a, b := client(t, n), client(t, n)
		lease := redistest.Acquire(t, a)
		time.Sleep(ttl/3 - time.Millisecond)
		n.SetError("ERR blip")
		time.Sleep(2 * time.Millisecond)
		n.SetError("")
		next := redistest.Acquire(t, b) // waits for the TTL
		if err := lease.Release(t.Context()); !errors.Is(err, impl.ErrNotHeld) {
			t.Errorf("release: %v, want not held", err)
		}
		if err := next.Release(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

func TestWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := redistest.Start(t, 1)[0]
		a, b := client(t, n), client(t, n)
		lease := redistest.Acquire(t, a)
		time.AfterFunc(5*time.Second, func() { _ = lease.Release(context.Background()) })
		start := time.Now()
		held := redistest.Acquire(t, b)
		if waited := time.Since(start); waited < 5*time.Second || waited > 5200*time.Millisecond {
			t.Errorf("got it after %v, want one poll after 5s", waited)
		}
		start = time.Now()
		if _, err := a.Acquire(t.Context()); !errors.Is(err, impl.ErrNotObtained) {
			t.Errorf("got %v, want not obtained", err)
		}
		if waited := time.Since(start); waited < 29*time.Second || waited > 30*time.Second {
			t.Errorf("waited %v, want the limit of 30s", waited)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := a.Acquire(ctx); !errors.Is(err, impl.ErrUnknownOutcome) {
			t.Errorf("ended context: %v, want unknown", err)
		}
		if err := held.Release(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

// Release waits 2 s for a renewal that hangs, and no longer.
func TestReleaseDoesNotHang(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := redistest.Start(t, 1)[0]
		lease := redistest.Acquire(t, client(t, n))
		time.Sleep(ttl/3 - time.Millisecond)
		n.LoseReplies(1)
		time.Sleep(2 * time.Millisecond) // the renewal is under way now
		start := time.Now()
		if err := lease.Release(t.Context()); err != nil {
			t.Errorf("release: %v", err)
		}
		if took := time.Since(start); took < 2*time.Second || took > 3*time.Second {
			t.Errorf("took %v, want 2s", took)
		}
	})
}

// A lease that nobody releases does not outlive its lock object.
func TestCloseJoinsTheRenewer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := redistest.Start(t, 1)[0]
		lock := client(t, n)
		redistest.Acquire(t, lock)
		time.Sleep(ttl)
		if err := lock.(io.Closer).Close(); err != nil {
			t.Error(err)
		}
		time.Sleep(ttl)
		if n.Exists(key) {
			t.Error("the lock is still renewed")
		}
	})
}

// The second client polls throughout a renewed hold, and its refused attempts use up no token.
func TestFenced(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		env := redistest.Env(ttl, redistest.Start(t, 1)[0])
		a, b := redistest.Client(t)(watchdog.NewFenced(env)), redistest.Client(t)(watchdog.NewFenced(env))
		first := redistest.Acquire(t, a)
		released := make(chan error, 1)
		time.AfterFunc(2*ttl, func() { released <- first.Release(t.Context()) })
		second := redistest.Acquire(t, b)
		if err := <-released; err != nil {
			t.Errorf("release after two TTLs: %v", err)
		}
		for i, lease := range []impl.Lease{first, second} {
			if got := lease.(impl.Fencer).Fence(); got != uint64(i+1) {
				t.Errorf("grant %d has fence %d", i+1, got)
			}
		}
	})
}
