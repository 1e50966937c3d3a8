package runner_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// withTimeout returns a client that never retries. A timeout of -1 is none.
func withTimeout(env runner.Env, timeout time.Duration) *redis.Client {
	o := env.Options()
	o.ReadTimeout, o.MaxRetries = timeout, -1
	return redis.NewClient(o)
}

func TestAPartitionHoldsUpRequestsUntilTheirClientGivesUp(t *testing.T) {
	for timeout, want := range map[time.Duration]string{-1: "3 after 10s, 4", 3 * time.Second: "0 after 3s, 3"} {
		var got string
		worker := actor(func(ctx context.Context, env runner.Env, _ *runner.Client) {
			db, began := withTimeout(env, timeout), time.Now()
			defer db.Close()
			db.Incr(ctx, "n")
			if env.Worker == 2 {
				return
			}
			got = fmt.Sprint(db.Incr(ctx, "n").Val(), " after ", time.Since(began).Round(time.Second))
			time.Sleep(10 * time.Second)
			got += fmt.Sprint(", ", db.Incr(ctx, "n").Val())
		})
		run := execute(t, runner.App{Worker: worker}, "0s,1s/1m/w1/partition/2/10s", noLocks{})
		equal(t, "replies", got, want)
		late := run.Events[run.Find(func(e *trace.Event) bool { return e.Issued > 0 })]
		equal(t, "delay", (late.At - late.Issued).Round(time.Second), 10*time.Second)
		equal(t, "is a write", late.Write, timeout < 0)
	}
}

func TestAPartitionHoldsUpMessagesFromTheServer(t *testing.T) {
	var waited time.Duration
	worker := actor(func(ctx context.Context, env runner.Env, _ *runner.Client) {
		db, began := withTimeout(env, -1), time.Now()
		defer db.Close()
		if env.Worker == 2 {
			db.Publish(ctx, "news", "hello")
			return
		}
		news := db.Subscribe(ctx, "news")
		defer news.Close()
		time.AfterFunc(time.Second, func() { db.Incr(ctx, "n") })
		if _, err := news.ReceiveMessage(ctx); err == nil {
			waited = time.Since(began)
		}
	})
	execute(t, runner.App{Worker: worker}, "0s,2s/1m/w1/partition/2/10s", noLocks{})
	equal(t, "wait", waited.Round(time.Second), 11*time.Second)
}

func TestAPartitionOfALockHoldsUpOnlyTheConnectionsThatUseIt(t *testing.T) {
	var got []time.Duration
	worker := actor(func(ctx context.Context, env runner.Env, _ *runner.Client) {
		first, second, third := withTimeout(env, time.Second), withTimeout(env, -1), withTimeout(env, -1)
		defer first.Close()
		defer second.Close()
		defer third.Close()
		began := time.Now()
		for _, send := range []func(){
			func() { first.Set(ctx, "lock", 1, time.Second) },
			func() { second.Incr(ctx, "n") },
			func() { third.Get(ctx, "lock") },
		} {
			send()
			got = append(got, time.Since(began).Round(time.Second))
		}
	})
	execute(t, runner.App{Worker: worker}, "0s/1m/w1/partition-lock/1/10s", noLocks{})
	equal(t, "ends of the requests", fmt.Sprint(got), "[1s 1s 10s]")
}
