package hosted

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/optional"
)

// fakeLock grants once. Other acquires, and all releases, wait for the end of their contexts.
type fakeLock struct {
	isHeld bool
	lost   chan struct{}
}

func (l *fakeLock) Acquire(ctx context.Context) (impl.Lease, error) {
	if l.isHeld {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	l.isHeld = true
	return l, nil
}

func (l *fakeLock) Release(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func (l *fakeLock) Fence() uint64         { return 7 }
func (l *fakeLock) Until() time.Time      { return time.Now().Add(time.Minute) }
func (l *fakeLock) Lost() <-chan struct{} { return l.lost }

func TestServe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lock := &fakeLock{lost: make(chan struct{})}
		in, calls := io.Pipe()
		answers, out := io.Pipe()
		defer calls.Close()
		go serve(t.Context(), func(impl.Env) (impl.Lock, error) { return lock, nil }, in, out)
		lines := bufio.NewScanner(answers)
		expect := func(want reply, after time.Duration, requests ...request) {
			t.Helper()
			start := time.Now()
			for _, r := range requests {
				fmt.Fprintln(calls, encode(r))
			}
			var got reply
			isDecoded := lines.Scan() && decode(lines.Text(), &got)
			if took := time.Since(start); !isDecoded || !reflect.DeepEqual(got, want) || took != after {
				t.Errorf("%+v: %q after %v, want %q after %v", requests, lines.Text(), took, encode(want), after)
			}
		}
		methods := optional.Set{"Fencer", "Validity", "LossNotifier"}
		late, canceled := newLockError(context.DeadlineExceeded), newLockError(context.Canceled)
		expect(reply{Number: 1, Methods: methods}, 0, request{Number: 1, Verb: build, Env: &environment{}})
		expect(reply{Number: 2, Lease: 1, Methods: methods}, 0, request{Number: 2, Verb: acquire})
		expect(reply{Number: 3, Fence: 7}, 0, request{Number: 3, Verb: fence, Lease: 1})
		expect(reply{Number: 4, Left: time.Minute}, 0, request{Number: 4, Verb: until, Lease: 1})
		expect(reply{Number: 5, Err: late}, time.Second, request{Number: 5, Verb: acquire, Timeout: new(time.Second)})
		expect(reply{Number: 6, Err: canceled}, 0, request{Number: 6, Verb: acquire}, request{Number: 6, Verb: cancel})
		close(lock.lost)
		expect(reply{Lost: 1}, 0)
		expect(reply{Number: 7, Err: canceled, Lost: 1}, 0,
			request{Number: 7, Verb: release, Lease: 1, IsCanceled: true})
	})
}

func TestAnErrorKeepsItsClassAndText(t *testing.T) {
	for _, err := range []error{
		impl.ErrNotObtained, impl.ErrNotHeld, impl.ErrUnreachable, impl.ErrScript, io.EOF,
		impl.ErrScript.With("a", "b", "c", midwayError{}), impl.ErrUnknownOutcome.With("a", "b", "c", impl.ErrNotHeld),
	} {
		var got reply
		if !decode("output without a newline"+encode(reply{Err: newLockError(err)}), &got) {
			t.Fatalf("%v is not decoded", err)
		}
		matchesAlike := errors.Is(got.Err, impl.ErrNotHeld) == errors.Is(err, impl.ErrNotHeld)
		if got.Err.Error() != err.Error() || impl.Classify(got.Err) != impl.Classify(err) || !matchesAlike {
			t.Errorf("%v becomes %v, of the class %v", err, got.Err, impl.Classify(got.Err))
		}
	}
}
