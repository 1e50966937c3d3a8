package runner_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// runWithoutDeletes runs two workers in an experiment that keeps the second from deleting the first one's lock.
func runWithoutDeletes(second actor) *trace.Trace {
	app := runner.App{Redact: func(text string) string { return text }}
	app.Worker = actor(func(ctx context.Context, env runner.Env, c *runner.Client) {
		if env.Worker == 1 {
			env.Redis.SetNX(ctx, "lock", 1, time.Hour)
		} else {
			second(ctx, env, c)
		}
	})
	return app.Run(plan.Plan{Starts: []time.Duration{0, time.Second}, Stop: time.Minute}, runner.Setting{
		Context: context.Background(), Locks: noLocks{}, Fresh: true,
		Experiment: trace.Experiment{Deletes: []trace.Hash{trace.HashOf("DEL lock")}},
	})
}

func TestANoteOfAnExperimentCanReachTheLimitOfEvents(t *testing.T) {
	const otherEvents = 4 // the acquire, the second worker's start, its delete and the note
	got := runWithoutDeletes(func(ctx context.Context, env runner.Env, c *runner.Client) {
		for range trace.MaxEvents - otherEvents {
			c.Print("")
		}
		env.Redis.Del(ctx, "lock")
		env.Redis.Get(ctx, "lock")
	})
	equal(t, "events", len(got.Events), trace.MaxEvents)
	equal(t, "the last event", got.Events[trace.MaxEvents-1].Verb, trace.Intervene)
	equal(t, "the reason names the limit", strings.Contains(got.Unknown, "50000"), true)
}

func TestAnExperimentEndsOnlyIfItSpins(t *testing.T) {
	for sleep, wantVerdict := range map[time.Duration]bool{0: false, 20 * time.Millisecond: true} {
		got := runWithoutDeletes(func(ctx context.Context, env runner.Env, _ *runner.Client) {
			for range 600 {
				env.Redis.Del(ctx, "lock")
				time.Sleep(sleep)
			}
		})
		equal(t, "a verdict with sleeps of "+sleep.String(), got.Unknown == "", wantVerdict)
	}
}

func TestALoopThatConnectsDuringAnOutageEnds(t *testing.T) {
	dials := 0
	app := runner.App{Redact: func(text string) string { return text }}
	app.Worker = actor(func(ctx context.Context, env runner.Env, c *runner.Client) {
		env.Redis.Get(ctx, "lock")
		for ; !c.Ended() && dials < 2*trace.MaxEvents; dials++ {
			if conn, err := c.Dial(ctx, runner.RedisAddress); err == nil {
				conn.Close()
			}
		}
	})
	outage, err := plan.Parse("0s/2h/w1/long-outage/1/1h")
	if err != nil {
		t.Fatal(err)
	}
	got := app.Run(outage, runner.Setting{Context: context.Background(), Locks: noLocks{}, Fresh: true})
	equal(t, "the loop has ended at the limit", dials <= trace.MaxEvents, true)
	equal(t, "the reason names the outage", strings.Contains(got.Unknown, "while Redis was down"), true)
}
