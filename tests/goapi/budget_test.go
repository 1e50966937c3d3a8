//go:build integration

package goapi

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/reference"
)

// polling retries every 10 ms until it is granted the lock.
type polling struct {
	holdfast.Lock
	io.Closer
}

func (p polling) Acquire(ctx context.Context) (holdfast.Lease, error) {
	for {
		if lease, err := p.Lock.Acquire(ctx); !errors.Is(err, holdfast.ErrNotObtained) || ctx.Err() != nil {
			return lease, err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// TestLongRunsGetFewerSeeds verifies the default, and that Config.Seeds overrides it.
func TestLongRunsGetFewerSeeds(t *testing.T) {
	all := int32(3)
	if testing.Short() {
		all = 1
	}
	t.Setenv("HOLDFAST_IN_PROCESS", "1")
	countRuns := func(polls bool, seeds int) int32 {
		var runs atomic.Int32
		holdfast.TestWith(t, holdfast.Config{Scenarios: []string{"calm"}, Seeds: seeds, Renews: true, New: func(env holdfast.Env) (holdfast.Lock, error) {
			if env.Client == "c1" {
				runs.Add(1)
			}
			lock, err := reference.New(env)
			if polls {
				lock = polling{lock, lock.(io.Closer)}
			}
			return lock, err
		}})
		return runs.Load() - 1 // the probe
	}
	if short, long, asked := countRuns(false, 0), countRuns(true, 0), countRuns(true, 3); short != all || long != 1 || asked != all {
		t.Errorf("%d short runs, %d long ones, and %d where three were asked for", short, long, asked)
	}
}
