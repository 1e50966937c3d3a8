package runner_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// keysOf returns the keys of the requests that match, in the order of the trace.
func keysOf(t *trace.Trace, matches func(*trace.Event) bool) string {
	var keys []string
	for i := range t.Events {
		if e := &t.Events[i]; e.IsRequest() && matches(e) {
			keys = append(keys, e.Objects...)
		}
	}
	return strings.Join(keys, " ")
}

func TestGoroutinesResumeInTheOrderInWhichAPauseStoppedThem(t *testing.T) {
	const goroutines, repeats = 4, 10
	worker := runner.Func(func(ctx context.Context, env runner.Env) error {
		var all sync.WaitGroup
		for i := range goroutines {
			client := redis.NewClient(env.Options())
			defer client.Close()
			client.Get(ctx, "connected")
			all.Go(func() {
				time.Sleep(100 * time.Millisecond)
				client.Incr(ctx, fmt.Sprint("k", i))
			})
		}
		all.Wait()
		return nil
	})
	for _, pause := range []string{"pause-before/5/1s", "pause-after/5/1s", "pause-before/50ms/1s"} {
		digests := map[string]bool{}
		for range repeats {
			got := execute(t, runner.App{Worker: worker}, "0s/1m/w1/"+pause, noLocks{})
			equal(t, pause, keysOf(got, func(e *trace.Event) bool { return e.Write }), "k0 k1 k2 k3")
			digests[got.Digest] = true
		}
		equal(t, pause+": different runs", len(digests), 1)
	}
}

func TestAnInvariantInGoChecksWhatItRequests(t *testing.T) {
	worker := runner.Func(func(ctx context.Context, env runner.Env) error {
		env.Redis.Incr(ctx, "metric")
		return env.Redis.Incr(ctx, "balance").Err()
	})
	readBalance := func(ctx context.Context, env runner.Env) error { return env.Redis.Get(ctx, "balance").Err() }
	for want, check := range map[string]runner.Func{
		"balance":        readBalance,
		"metric balance": func(context.Context, runner.Env) error { return nil }, // it can only have read variables
	} {
		got := execute(t, runner.App{Worker: worker, Check: check}, "0s/1m", noLocks{})
		equal(t, "checked keys", keysOf(got, func(e *trace.Event) bool { return e.Checked }), want)
	}
}
