package hosted

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// fakeLock grants once. Other acquires, and all releases, wait for the end of their contexts.
type fakeLock struct {
	isHeld bool
	lost   chan struct{}
}

func (l *fakeLock) Acquire(ctx context.Context) (impl.Lease, error) {
	if l.isHeld {
		<-ctx.Done()
		return nil, impl.ErrUnreachable.With("acquire", "", "", ctx.Err())
	}
	l.isHeld = true
	return l, nil
}

func (l *fakeLock) Release(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func (l *fakeLock) Fence() uint64         { return 7 }
func (l *fakeLock) Lost() <-chan struct{} { return l.lost }

func TestServe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lock := &fakeLock{lost: make(chan struct{})}
		in, calls := io.Pipe()
		answers, out := io.Pipe()
		defer calls.Close()
		go Serve(func(impl.Env) (impl.Lock, error) { return lock, nil }, in, out)
		lines := bufio.NewScanner(answers)
		expect := func(call, answer string, after time.Duration) {
			t.Helper()
			start := time.Now()
			fmt.Fprintln(calls, call)
			lines.Scan()
			if got := strings.TrimSpace(lines.Text()); got != answer || time.Since(start) != after {
				t.Errorf("%q: %q after %v, want %q after %v", call, got, time.Since(start), answer, after)
			}
		}
		const unreachable = " no REDIS_CONNECTION REDIS_CONNECTION: acquire: the node cannot be reached: context "
		expect("1 on 1 acquire 5", "1 unsupported", 0)
		expect("2 open orders 1000 127.0.0.1:1", "2 ok", 0)
		expect("3 on 1 acquire 5", "3 ok lease=1 fence=7", 0)
		expect("4 on 2 acquire 500", "4"+unreachable+"deadline exceeded", 500*time.Millisecond)
		expect("5 on 2 acquire -1\n0 cancel 5", "5"+unreachable+"canceled", 0)
		close(lock.lost)
		expect("", "0 lost 1", 0)
		expect("6 on 1 release 1 20", "6 no UNCLASSIFIED context deadline exceeded", 20*time.Millisecond)
		expect("7 on 1 release 1 0", "7 no UNCLASSIFIED context deadline exceeded", 0)
	})
}

func TestAnErrorKeepsItsClassAndText(t *testing.T) {
	for _, err := range []error{
		impl.ErrNotObtained, impl.ErrNotHeld, impl.ErrUnreachable,
		impl.ErrUnknownOutcome.With("a", "b", "c", io.EOF), io.EOF,
	} {
		got := DecodeError(encodeError(err))
		matchesAlike := errors.Is(got, impl.ErrNotHeld) == errors.Is(err, impl.ErrNotHeld)
		if got.Error() != err.Error() || impl.Classify(got) != impl.Classify(err) || !matchesAlike {
			t.Errorf("%v becomes %v, of the class %v", err, got, impl.Classify(got))
		}
	}
}
