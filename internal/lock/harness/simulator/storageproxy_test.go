package simulator

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/world/resource/value"
	"github.com/holdfast-io/holdfast/internal/world/sim"
)

// slow is a storage backend that takes real time.
type slow struct{ *value.Builtin }

func (s slow) Do(ctx context.Context, c value.Call) (value.Outcome, error) {
	time.Sleep(5 * time.Millisecond)
	return s.Builtin.Do(ctx, c)
}

// Virtual time stands still however long a storage backend takes, and the storage sees the real clock.
func TestStorageProxyHoldsTheClock(t *testing.T) {
	d := newStorageProxy(slow{value.NewBuiltin(value.Plain)})
	defer d.end()
	s := simulateBubble(t, func() time.Duration {
		start := time.Now()
		for range 10 {
			if _, err := d.Do(context.Background(), value.Call{Write: true}); err != nil {
				t.Error(err)
			}
		}
		return time.Since(start)
	})
	if s != 0 {
		t.Errorf("ten calls took %v of virtual time", s)
	}
	if out, err := d.Do(context.Background(), value.Call{}); err != nil || out.Version != 10 {
		t.Errorf("%+v, %v", out, err)
	}
}

// Calls do not block after the proxy has been closed.
func TestClosedStorageProxyDoesNotBlock(t *testing.T) {
	d := newStorageProxy(value.NewBuiltin(value.Plain))
	d.end()
	if _, err := d.Do(context.Background(), value.Call{}); !errors.Is(err, errRunOver) {
		t.Errorf("%v", err)
	}
}

// simulateBubble runs f in a bubble beside a goroutine that sleeps, which would
// let the clock go on if it could.
func simulateBubble(t *testing.T, f func() time.Duration) (took time.Duration) {
	t.Helper()
	err := sim.Bubble(func() {
		var sleeper sync.WaitGroup
		sleeper.Go(func() { time.Sleep(time.Minute) })
		took = f()
		sleeper.Wait()
	})
	if err != nil {
		t.Fatal(err)
	}
	return took
}
