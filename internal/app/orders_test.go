package app_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
)

// node is a worker that ends at its first error, without cleaning up.
type node struct {
	client *redis.Client
	id     int
	fixed  bool
	// stop is closed by SIGTERM.
	stop <-chan struct{}
	// connect opens a further session, if the worker has a real server.
	connect func() session
}

func (n node) try(args ...any) (string, error) {
	reply, err := n.client.Do(context.Background(), args...).Result()
	if errors.Is(err, redis.Nil) {
		return "", nil
	}
	return fmt.Sprint(reply), err
}

func (n node) do(args ...any) string {
	reply, err := n.try(args...)
	if err != nil {
		panic(err)
	}
	return reply
}

func (n node) tryLock(key string) bool { return n.do("SET", key, n.id, "NX", "PX", 2000) == "OK" }

func (n node) lock(key string) {
	for !n.tryLock(key) {
		time.Sleep(100 * time.Millisecond)
	}
}

func (n node) unlock(key string) {
	n.do("EVAL", `if redis.call("get", KEYS[1]) == ARGV[1] then redis.call("del", KEYS[1]) end`, 1, key, n.id)
}

// count is a read and a write that need a lock. counted is its invariant.
func (n node) count() {
	n.do("EVAL", `redis.call("set", KEYS[1], ARGV[1] .. "x") redis.call("append", KEYS[2], "x")`, 2, "count", "log", n.do("GET", "count"))
}

func (n node) counted() bool { return n.do("GET", "count") == n.do("GET", "log") }

func (n node) paidOnce() bool { return len(n.do("GET", "paid")) <= 1 }

func nodeApp(work func(node), holds func(node) bool, fixed bool) *runner.App {
	actor := func(f func(node)) runner.Func {
		return func(ctx context.Context, e runner.Env) error {
			options := e.Options()
			options.MaxRetries = -1
			client := redis.NewClient(options)
			defer client.Close()
			f(node{client: client, id: e.Worker, fixed: fixed, stop: ctx.Done()})
			return nil
		}
	}
	return &runner.App{Worker: actor(work), Check: actor(func(n node) {
		if !holds(n) {
			panic("the data is wrong")
		}
	})}
}

func TestAScriptsLockWithoutTTLIsRecognized(t *testing.T) {
	work := func(n node) {
		for n.do("EVAL", `return redis.call("setnx", KEYS[1], "locked")`, 1, "lock") == "0" {
			time.Sleep(time.Second)
		}
		n.count()
		n.do("DEL", "lock")
	}
	if findings, _ := runSearch(t, nodeApp(work, node.counted, false), search.Search{Options: options.Options{First: true}}); !slices.Equal(bugs(findings), []string{"never-expires"}) {
		t.Errorf("bugs: %v", bugs(findings))
	}
}
