//go:build integration || race

package app_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
)

func TestDataWithANameLikeItsLockIsNoLock(t *testing.T) {
	for lock, data := range map[string]string{"/map/0/0.png-lock": "/map/0/0.png", "lock_7": "page_7", "lock7": "page7"} {
		t.Run(lock, func(t *testing.T) {
			a := shop{}.app()
			a.Worker = runner.Func(func(ctx context.Context, e runner.Env) error {
				if e.Redis.Exists(ctx, data).Val() == 1 || !e.Redis.SetNX(ctx, lock, e.Worker, ttl).Val() {
					return nil
				}
				time.Sleep(time.Second)
				e.Redis.Set(ctx, data, "rendered", 0)
				node{client: e.Redis, id: e.Worker}.unlock(lock)
				return nil
			})
			if findings, report := runSearch(t, a, search.Search{Options: options.Options{Workers: 2}}); report.ExitCode != 0 {
				t.Errorf("exit code %d with %q", report.ExitCode, bugs(findings))
			}
		})
	}
}

func TestSeededDataIsNoLock(t *testing.T) {
	spend := func(n node) {
		n.do("HSETNX", "card", "balance", 100)
		lock := "lock:card"
		if !n.fixed {
			lock = []string{"lock:ann", "lock:bob", "lock:eve"}[n.id-1]
		}
		n.lock(lock)
		if n.do("HGET", "card", "balance") == "100" {
			n.do("HSET", "card", "balance", 20)
			n.do("APPEND", "paid", "x")
		}
		n.unlock(lock)
	}
	findings, _ := runSearch(t, nodeApp(spend, node.paidOnce, false), search.Search{Options: options.Options{First: true}})
	if cause := findings[0].Cause(); cause != "different-locks" {
		t.Errorf("got %q", cause)
	}
	_, report := runSearch(t, nodeApp(spend, node.paidOnce, true), search.Search{})
	if locks := report.Cases[0].Coverage.Locks; !slices.Equal(locks, []string{"lock:card"}) {
		t.Errorf("the locks are %q", locks)
	}
}

// Most holders find the work done, as in a poll of a framework.
func TestALockThatSeldomGuardsAWriteIsOne(t *testing.T) {
	work := func(n node) {
		n.do("SET", "seen", 1, "NX", "EX", 60)
		n.lock("lock")
		if n.do("GET", "paid") == "" {
			n.do("APPEND", "paid", "x")
		}
		n.unlock("lock")
	}
	_, report := runSearch(t, nodeApp(work, node.paidOnce, true), search.Search{})
	if locks := report.Cases[0].Coverage.Locks; !slices.Contains(locks, "lock") {
		t.Errorf("the locks are %q", locks)
	}
}

// A trace reaches the search as JSON, which has no place for bytes that are not UTF-8.
func TestBinaryKeysStayApart(t *testing.T) {
	work := func(n node) {
		key := "lock:\xc8"
		if !n.fixed {
			key += string([]byte{0xf0 + byte(n.id)})
		}
		n.lock(key)
		if n.do("GET", "paid") == "" {
			time.Sleep(time.Second)
			n.do("APPEND", "paid", "x")
		}
		n.unlock(key)
	}
	s := search.Search{Options: options.Options{Workers: 2, First: true}}
	findings, _ := runSearch(t, nodeApp(work, node.paidOnce, false), s)
	if len(findings) != 1 || findings[0].Cause() != "different-locks" {
		t.Errorf("with a key for each worker, the findings are %q", bugs(findings))
	}
	if findings, report := runSearch(t, nodeApp(work, node.paidOnce, true), s); report.ExitCode != 0 {
		t.Errorf("with one key, the exit code is %d with %q", report.ExitCode, bugs(findings))
	}
}
