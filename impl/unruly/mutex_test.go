package unruly_test

import (
	"context"
	"io"
	"strings"
	"sync"
	"testing"

	"github.com/holdfast-io/holdfast/harness"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/scenarios"
)

// inLine lets the threads of one client queue at a mutex, so that only one of them asks Redis.
type inLine struct {
	impl.Lock
	mu sync.Mutex
}

type turn struct {
	impl.Lease
	line *inLine
}

func (l *inLine) Acquire(ctx context.Context) (impl.Lease, error) {
	l.mu.Lock()
	lease, err := l.Lock.Acquire(ctx)
	if err != nil {
		l.mu.Unlock()
		return nil, err
	}
	return turn{lease, l}, nil
}

func (l *inLine) Close() error { return l.Lock.(io.Closer).Close() }

func (t turn) Release(ctx context.Context) error {
	defer t.line.mu.Unlock()
	return t.Lease.Release(ctx)
}

// TestAMutexOverAHoldIsNoHang: it is the correct twin of "deadlocks".
func TestAMutexOverAHoldIsNoHang(t *testing.T) {
	lock := impl.Spec{Name: "in-line", New: func(env impl.Env) (impl.Lock, error) {
		lock, err := reference.New(env)
		return &inLine{Lock: lock}, err
	}}
	for _, name := range []string{"threads-at-once", "shared-lock-object"} {
		s, err := scenarios.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		r := harness.Run(t.Context(), harness.Config{Scenario: s, Lock: lock, Seed: 1})
		if r.Err != nil || !strings.Contains(r.Skipped, "waits for a mutex (mutex_test.go:") {
			t.Errorf("%s ended with %v, skipped %q", name, r.Err, r.Skipped)
		}
	}
}
