package reentrant_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/reentrant"
	"github.com/holdfast-io/holdfast/internal/testkit/redistest"
)

func fencedClient(t *testing.T, n *redistest.Node) impl.Lock {
	t.Helper()
	return redistest.Client(t)(reentrant.NewFenced(redistest.Env(ttl, n)))
}

func acquireWithFence(t *testing.T, lock impl.Lock, want uint64) impl.Lease {
	t.Helper()
	lease := redistest.Acquire(t, lock)
	if got := lease.(impl.Fencer).Fence(); got != want {
		t.Errorf("fence %d, want %d", got, want)
	}
	return lease
}

func TestReentryKeepsItsFence(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := redistest.Start(t, 1)[0]
		a, b := fencedClient(t, n), fencedClient(t, n)
		outer, inner := acquireWithFence(t, a, 1), acquireWithFence(t, a, 1)
		if _, err := b.Acquire(t.Context()); !errors.Is(err, impl.ErrNotObtained) {
			t.Errorf("other client: %v, want not obtained", err)
		}
		if err := errors.Join(inner.Release(t.Context()), outer.Release(t.Context())); err != nil {
			t.Error(err)
		}
		acquireWithFence(t, b, 2)
		time.Sleep(ttl)
		acquireWithFence(t, a, 3)
		acquireWithFence(t, b, 2) // after the TTL, so the resource can reject its write
	})
}

// The server counts the second grant as a re-entry, but for the resource it is another hold.
func TestGrantAfterFailedReleaseHasNewFence(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := redistest.Start(t, 1)[0]
		lock := fencedClient(t, n)
		lease := acquireWithFence(t, lock, 1)
		n.SetError("ERR blip")
		if err := lease.Release(t.Context()); err == nil {
			t.Error("the release succeeded")
		}
		n.SetError("")
		acquireWithFence(t, lock, 2)
		if got := count(t, n); got != "2" {
			t.Errorf("count %s, want 2", got)
		}
	})
}
