package goapi

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/bsm/redislock"

	"github.com/holdfast-io/holdfast"
)

// counter hands out numbers under bsm/redislock, and keeps them in variables.
func counter(readsFirst bool) holdfast.App {
	var next, drawn atomic.Int64
	return holdfast.App{
		Setup: func(context.Context, holdfast.AppEnv) error { next.Store(0); drawn.Store(0); return nil },
		Worker: func(ctx context.Context, env holdfast.AppEnv) error {
			n := next.Load()
			lock, err := redislock.Obtain(ctx, env.Redis, "counter", 5*time.Second, &redislock.Options{RetryStrategy: redislock.LinearBackoff(100 * time.Millisecond)})
			if err != nil {
				return err
			}
			if !readsFirst {
				n = next.Load()
			}
			time.Sleep(time.Second)
			next.Store(n + 1)
			drawn.Add(1)
			return lock.Release(ctx)
		},
		Invariant: func(context.Context, holdfast.AppEnv) error {
			if drawn.Load() != next.Load() {
				return fmt.Errorf("%d numbers were drawn, and the next is %d", drawn.Load(), next.Load())
			}
			return nil
		},
	}
}

const brokenVariable = "HOLDFAST_TEST_BROKEN_APP"

func TestCheck(t *testing.T) {
	holdfast.Check(t, counter(os.Getenv(brokenVariable) != ""))
}

func TestCheckFailsWithTheSchedule(t *testing.T) {
	cmd := exec.Command(os.Args[0], "-test.run=^TestCheck$")
	cmd.Env = append(os.Environ(), brokenVariable+"=1", "GITHUB_ACTIONS=", "GITHUB_STEP_SUMMARY=")
	out, err := cmd.CombinedOutput()
	if _, failed := errors.AsType[*exec.ExitError](err); !failed {
		t.Errorf("the test does not fail: %v", err)
	}
	for _, want := range []string{"FAILED  TestCheck: 1 bug", "(acquires)", "app_test.go:26", "Invariant: 2 numbers were drawn, and the next is 1", "Replay: HOLDFAST_SEED=1 go test"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
}
