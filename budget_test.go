package holdfast

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// polling asks every 10 ms until it is granted the lock.
type polling struct{ *meddler }

func (p polling) Acquire(ctx context.Context) (Lease, error) {
	for {
		if lease, err := p.Lock.Acquire(ctx); !errors.Is(err, ErrNotObtained) || ctx.Err() != nil {
			return lease, err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// TestLongRunsGetFewerSeeds, unless the configuration says how many.
func TestLongRunsGetFewerSeeds(t *testing.T) {
	race.Never(t, "long runs")
	if testing.Short() {
		t.Skip("there is one seed")
	}
	t.Setenv("HOLDFAST_IN_PROCESS", "1")
	played := func(polls bool, seeds int) int32 {
		var runs atomic.Int32
		TestWith(t, Config{Scenarios: []string{"calm"}, Seeds: seeds, Renews: true, New: func(env Env) (Lock, error) {
			if env.Client == "c1" {
				runs.Add(1)
			}
			lock, err := reference.New(env)
			if polls {
				lock = polling{&meddler{Lock: lock}}
			}
			return lock, err
		}})
		return runs.Load() - 1 // the probe
	}
	if short, long, asked := played(false, 0), played(true, 0), played(true, 3); short != 3 || long != 1 || asked != 3 {
		t.Errorf("%d short runs, %d long ones, and %d where three were asked for", short, long, asked)
	}
}
