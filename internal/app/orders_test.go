package app_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// node is a worker that ends at its first error, without cleaning up.
type node struct {
	client *redis.Client
	id     int
	fixed  bool
	// stop is closed by SIGTERM.
	stop <-chan struct{}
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

func nodeApp(work func(node), holds func(node) bool, fixed bool) *app.App {
	actor := func(f func(node)) app.Func {
		return func(ctx context.Context, e app.Env) error {
			options := e.Options()
			options.MaxRetries = -1
			client := redis.NewClient(options)
			defer client.Close()
			f(node{client, e.Worker, fixed, ctx.Done()})
			return nil
		}
	}
	return &app.App{Worker: actor(work), Check: actor(func(n node) {
		if !holds(n) {
			panic("the data is wrong")
		}
	})}
}

// takesFreedLock sets a lock that it has just seen vanish, without NX.
func takesFreedLock(n node) {
	for !n.tryLock("lock") {
		if n.do("EXISTS", "lock") == "0" && !n.fixed {
			n.do("SET", "lock", n.id, "PX", 2000)
			break
		}
		time.Sleep(100 * time.Millisecond)
	}
	n.count()
	n.unlock("lock")
}

// readsTornPair needs two preemptions, and its SCAN rules out predictions.
func readsTornPair(n node) {
	n.do("SCAN", 0)
	if n.id == 1 {
		n.do("SET", "state", "a")
		n.do("SET", "state", "b")
	} else {
		time.Sleep(300 * time.Millisecond)
		if first := n.do("GET", "state"); first == "a" && n.do("GET", "state") == "b" && !n.fixed {
			n.do("SET", "paid", "twice")
		}
	}
	n.lock("lock")
	time.Sleep(400 * time.Millisecond)
	n.do("SETNX", "paid", "x")
	n.unlock("lock")
}

// locksBoth takes two locks in the opposite order of the other worker. Its twin backs off.
func locksBoth(n node) {
	first, second := "ann", "bob"
	if n.id == 2 {
		first, second = second, first
		time.Sleep(300 * time.Millisecond)
	}
	n.lock(first)
	for try := 1; !n.tryLock(second); try++ {
		time.Sleep(100 * time.Millisecond)
		if n.fixed && try%(5*n.id) == 0 {
			n.unlock(first)
			time.Sleep(200 * time.Millisecond)
			n.lock(first)
		}
	}
	n.do("SET", "paid", "x")
	n.unlock(second)
	n.unlock(first)
}

// fencesWrites refuses an older token only once a newer one has written.
func fencesWrites(n node) {
	n.lock("lock")
	token := n.do("INCR", "tokens")
	const newest = `if tonumber(ARGV[1]) < tonumber(redis.call("get", KEYS[1]) or 0) then return end redis.call("set", KEYS[1], ARGV[1]) `
	if n.fixed {
		n.do("EVAL", newest, 1, "fence", token)
	}
	count := n.do("GET", "count")
	n.do("EVAL", newest+`redis.call("set", KEYS[2], ARGV[2] .. "x") redis.call("append", KEYS[3], "x")`, 3, "fence", "count", "log", token, count)
	n.unlock("lock")
}

// recoversInTwoSteps finishes the payment of a dead worker, but not atomically.
func recoversInTwoSteps(n node) {
	n.lock("lock")
	switch state := n.do("GET", "state"); {
	case state == "begun" && !n.fixed:
		n.do("APPEND", "paid", "x")
		n.do("MSET", "state", "done")
	case state != "done":
		n.do("SET", "state", "begun")
		n.do("MSET", "paid", "x", "state", "done")
	}
	n.unlock("lock")
}

// retriesByLastID recognizes a repeated write only if no other came in between.
func retriesByLastID(n node) {
	n.lock("lock")
	last := "last"
	if n.fixed {
		last += fmt.Sprint(n.id)
	}
	for range 3 {
		if _, err := n.try("EVAL", `if redis.call("getset", KEYS[1], ARGV[1]) ~= ARGV[1] then redis.call("append", KEYS[2], ARGV[1]) end`, 2, last, "log", n.id); err == nil {
			break
		}
	}
	n.unlock("lock")
}

// allowsOneCrash has no recovery code, and pays once more for each attempt beyond the second.
func allowsOneCrash(n node) {
	n.lock("lock")
	if n.do("GET", "paid") == "" {
		amount := "x"
		if n.do("INCR", "attempts") == "3" && !n.fixed {
			amount = "xx"
		}
		n.do("SET", "paid", amount)
	}
	n.unlock("lock")
}

// cleansUpOnSIGTERM deletes the lock when it shuts down, also if it was only waiting.
func cleansUpOnSIGTERM(n node) {
	for !n.tryLock("lock") {
		select {
		case <-time.After(100 * time.Millisecond):
			continue
		case <-n.stop:
		}
		if !n.fixed {
			n.do("DEL", "lock")
		}
		return
	}
	time.Sleep(300 * time.Millisecond)
	n.do("SET", "paid", "x")
	n.unlock("lock")
}

// writesAfterRelease gives up if the release takes over a second. The others take a while to get to the lock.
func writesAfterRelease(approach time.Duration) func(node) {
	return func(n node) {
		n.do("GET", "settings")
		time.Sleep(approach + time.Duration(n.id)*5*time.Millisecond)
		n.lock("lock")
		paid := n.do("GET", "paid")
		if n.fixed && paid == "" {
			n.do("APPEND", "paid", "x")
		}
		done := make(chan error, 1)
		go func() {
			_, err := n.try("EVAL", `if redis.call("get", KEYS[1]) == ARGV[1] then redis.call("del", KEYS[1]) end`, 1, "lock", n.id)
			done <- err
		}()
		select {
		case err := <-done:
			if err == nil && !n.fixed && paid == "" {
				n.do("APPEND", "paid", "x")
			}
		case <-time.After(time.Second):
		}
	}
}

func TestBugsThatNeedMoreThanOneOrdinaryFault(t *testing.T) {
	loggedOnce := func(n node) bool { return strings.Count(n.do("GET", "log"), "1") <= 1 }
	for _, c := range []struct {
		name       string
		work       func(node)
		holds      func(node) bool
		search     app.Search
		kind, plan string
	}{
		{"a predicted order", takesFreedLock, node.counted, app.Search{}, "race", "/order/"},
		{"a reversed conflict", readsTornPair, node.paidOnce, app.Search{Options: options.Options{Workers: 2}}, "race", "/order/"},
		{"a deadlock that a lease ends", locksBoth, node.paidOnce, app.Search{Options: options.Options{Workers: 2}}, "deadlock", ""},
		{"an order after an expiry", fencesWrites, node.counted, app.Search{Options: options.Options{Fenced: true, Workers: 2}}, "paused-holder", "/order/"},
		{"a crash during recovery", recoversInTwoSteps, node.paidOnce, app.Search{}, "interrupted", "/w2/crash/"},
		{"a pause before a retry", retriesByLastID, loggedOnce, app.Search{Options: options.Options{Fenced: true}}, "paused-holder", "/lose-reply/2/0s/w1/pause-before/"},
		{"any two faults", allowsOneCrash, node.paidOnce, app.Search{Options: options.Options{Faults: 2}}, "interrupted", "/w2/crash/"},
		{"SIGTERM for a waiter", cleansUpOnSIGTERM, node.paidOnce, app.Search{Options: options.Options{Grace: time.Minute}}, "foreign-release", "/sigterm/1/1m0s"},
		{"a brief pause", writesAfterRelease(0), node.paidOnce, app.Search{Options: options.Options{Orders: -1}}, "write-after-release", "/50ms"},
		{"a pause below a timeout", writesAfterRelease(200 * time.Millisecond), node.paidOnce, app.Search{Options: options.Options{Orders: -1}}, "write-after-release", "/900ms"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.search.First = true
			c.search.Accepted = func(f judge.Finding) bool { return f.Kind == "failover" }
			fails := func(f *app.Finding) bool { return f.Timeline != nil && f.Violation().Kind != "failover" }
			twin, report := search(t, nodeApp(c.work, c.holds, true), c.search)
			if slices.ContainsFunc(twin, fails) || !report.Cases[0].Coverage.Complete {
				t.Errorf("the twin: %+v %+v", report.Defects, report.NotTested)
			}
			findings, report := search(t, nodeApp(c.work, c.holds, false), c.search)
			i := slices.IndexFunc(findings, fails)
			if i < 0 {
				t.Fatalf("no finding after %+v", report.Coverage().Orders)
			}
			f := findings[i]
			plan, err := app.ParsePlan(f.Plan.String())
			if err != nil || f.Violation().Kind != c.kind || !strings.Contains(plan.String(), c.plan) {
				t.Fatalf("%s in %v, want %s in %s; %v", f.Violation().Kind, f.Plan, c.kind, c.plan, err)
			}
			c.search.Only = &plan
			if again, _ := search(t, nodeApp(c.work, c.holds, false), c.search); len(again) != 1 || again[0].Run.HistorySHA256 != f.Run.HistorySHA256 {
				t.Errorf("the replay of %v differs", plan)
			}
		})
	}
}

func TestAllOrdersAreClaimedOnlyIfCovered(t *testing.T) {
	for _, c := range []struct {
		app    *app.App
		search app.Search
		all    float64
		gap    string
	}{
		{shop{}.app(), app.Search{}, 6, ""},
		{shop{}.app(), app.Search{Options: options.Options{Orders: 4}}, 0, ""},
		{shop{renews: true, work: time.Second}.app(), app.Search{Options: options.Options{Workers: 2}}, 0, "a worker makes several requests at once"},
		{nodeApp(readsTornPair, node.paidOnce, true), app.Search{Options: options.Options{Workers: 2}}, 0, "the program uses SCAN"},
	} {
		_, report := search(t, c.app, c.search)
		if got := report.Coverage().Orders; got.All != c.all || got.Gap != c.gap || c.search.Orders > 0 && got.Runs > c.search.Orders {
			t.Errorf("%+v, want %v orders and the gap %q", got, c.all, c.gap)
		}
	}
}

func TestAScriptsLockWithoutTTLIsRecognized(t *testing.T) {
	work := func(n node) {
		for n.do("EVAL", `return redis.call("setnx", KEYS[1], "locked")`, 1, "lock") == "0" {
			time.Sleep(time.Second)
		}
		n.count()
		n.do("DEL", "lock")
	}
	if findings, _ := search(t, nodeApp(work, node.counted, false), app.Search{Options: options.Options{First: true}}); !slices.Equal(bugs(findings), []string{"never-expires"}) {
		t.Errorf("bugs: %v", bugs(findings))
	}
}
