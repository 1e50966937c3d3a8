package redistest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// Tests shared by the locks that notify waiters of a release.

const ttl = 9 * time.Second // of their leases

// ReleaseWakes checks that a waiter wakes immediately on a release, and when the lease expires if the
// holder dies.
func ReleaseWakes(t *testing.T, build impl.New) {
	for _, c := range []struct {
		name string
		hold time.Duration
		want time.Duration
	}{{"released", 2 * time.Second, 2 * time.Second}, {"dead", 0, ttl}} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := Start(t, 1)[0]
				held, waiting := Acquire(t, Client(t)(build(Env(ttl, n)))), Client(t)(build(Env(ttl, n)))
				began := time.Now()
				if c.hold > 0 {
					var giver sync.WaitGroup
					defer giver.Wait() // the waiter may have the lock before the release has its answer
					giver.Go(func() {
						time.Sleep(c.hold)
						if err := held.Release(t.Context()); err != nil {
							t.Errorf("release: %v", err)
						}
					})
				}
				next := Acquire(t, waiting)
				if waited := time.Since(began); waited < c.want || waited > c.want+20*time.Millisecond {
					t.Errorf("granted after %v, want %v", waited, c.want)
				}
				if c.hold == 0 {
					if err := held.Release(t.Context()); !errors.Is(err, impl.ErrNotHeld) {
						t.Errorf("a release after the end: %v", err)
					}
				}
				if err := next.Release(t.Context()); err != nil {
					t.Errorf("release: %v", err)
				}
			})
		})
	}
}

// WaitEnds checks that a waiting acquire returns when its context ends.
func WaitEnds(t *testing.T, build impl.New) {
	synctest.Test(t, func(t *testing.T) {
		n := Start(t, 1)[0]
		Acquire(t, Client(t)(build(Env(ttl, n))))
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		began := time.Now()
		if _, err := Client(t)(build(Env(ttl, n))).Acquire(ctx); !errors.Is(err, impl.ErrUnknownOutcome) {
			t.Errorf("acquire: %v", err)
		}
		if waited := time.Since(began); waited > 3*time.Second+20*time.Millisecond {
			t.Errorf("it came back after %v", waited)
		}
	})
}
