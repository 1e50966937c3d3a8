package goapi

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/reference"
)

type work = func(context.Context) error

func TestHoldPassesOnTheAnswers(t *testing.T) {
	for name, c := range map[string]struct {
		hold             func(context.Context, work) error
		acquire, release error
	}{
		"success":          {hold: func(ctx context.Context, w work) error { return w(ctx) }},
		"a silent refusal": {hold: func(context.Context, work) error { return nil }, acquire: holdfast.ErrNotObtained},
		"a failed acquire": {hold: func(context.Context, work) error { return io.EOF }, acquire: io.EOF},
		"a failed release": {
			hold: func(ctx context.Context, w work) error { return errors.Join(w(ctx), io.EOF) }, release: io.EOF,
		},
		"a caller that gives up": {
			hold: func(ctx context.Context, _ work) error { <-ctx.Done(); return ctx.Err() }, acquire: context.Canceled,
		},
		"a grant after that": {
			hold:    func(ctx context.Context, w work) error { <-ctx.Done(); return errors.Join(w(ctx), ctx.Err()) },
			acquire: context.Canceled,
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			lease, err := holdfast.Hold(c.hold).Acquire(ctx)
			if !errors.Is(err, c.acquire) {
				t.Fatalf("%s: the acquire returns %v, want %v", name, err, c.acquire)
			}
			if err != nil {
				return
			}
			if _, notifies := lease.(impl.LossNotifier); notifies {
				t.Errorf("%s: the lease promises a notice that its library cannot give", name)
			}
			if err := lease.Release(ctx); !errors.Is(err, c.release) {
				t.Errorf("%s: the release returns %v, want %v", name, err, c.release)
			}
		})
	}
}

func TestTheEndOfTheCallbacksContextIsALoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		lease, err := holdfast.Hold(func(ctx context.Context, w work) error {
			held, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			return w(held)
		}).Acquire(ctx)
		if err != nil {
			t.Fatal(err)
		}
		cancel() // as the workload does when an acquire returns
		start := time.Now()
		<-lease.(impl.LossNotifier).Lost()
		if err := lease.Release(t.Context()); time.Since(start) != time.Minute || err == nil {
			t.Errorf("it is lost after %v, and the release returns %v", time.Since(start), err)
		}
	})
}

// do is a correct library of the callback shape.
func do(ctx context.Context, lock holdfast.Lock, w work) error {
	lease, err := lock.Acquire(ctx)
	if err != nil {
		return err
	}
	held, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-lease.(impl.LossNotifier).Lost():
			cancel()
		case <-held.Done():
		}
	}()
	return errors.Join(w(held), lease.Release(context.WithoutCancel(ctx)))
}

func TestACallbackLockPasses(t *testing.T) {
	names := []string{"calm", "partition-holder", "short-patience"}
	holdfast.TestWith(t, holdfast.Config{Scenarios: names, Seeds: 1, New: func(env holdfast.Env) (holdfast.Lock, error) {
		lock, err := reference.New(env)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(env.Context, func() { _ = lock.(io.Closer).Close() })
		return holdfast.Hold(func(ctx context.Context, w work) error { return do(ctx, lock, w) }), nil
	}})
}

func TestAnAnswerKeepsItsCause(t *testing.T) {
	for _, err := range []error{holdfast.ErrNotHeld, holdfast.ErrNotHeld.With(io.EOF), impl.ErrNotHeld} {
		isNotHeld := errors.Is(err, holdfast.ErrNotHeld) && errors.Is(err, impl.ErrNotHeld)
		if !isNotHeld || errors.Is(err, holdfast.ErrNotObtained) || !impl.Classify(err).Definite {
			t.Errorf("%v is not that definite answer", err)
		}
	}
	if !errors.Is(holdfast.ErrNotHeld.With(io.EOF), io.EOF) {
		t.Error("the cause is lost")
	}
}
