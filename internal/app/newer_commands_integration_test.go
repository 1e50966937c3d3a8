//go:build integration

package app_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/search"
)

// Each lock is written with the commands of Redis 8 or Valkey 9. Unless it is fixed, it has one bug.
func TestLocksInNewerCommands(t *testing.T) {
	const deleteOwnField = `if redis.call("hget", KEYS[1], "pay") == ARGV[1] then redis.call("hdel", KEYS[1], "pay") end`
	token := func(n node) string { return fmt.Sprint("token-", n.id) }
	setKey := func(n node) bool { return n.do("SET", "lock", token(n), "NX", "PX", 2000) == "OK" }
	setField := func(n node) bool {
		return n.do("HSETEX", "locks", "FNX", "PX", 2000, "FIELDS", 1, "pay", token(n)) == "1"
	}
	deleteField := func(n node) { n.do("EVAL", deleteOwnField, 1, "locks", token(n)) }
	for name, c := range map[string]struct {
		acquire        func(node) bool
		release, buggy func(node)
		want           string
	}{
		"DELEX": {
			setKey, func(n node) { n.do("DELEX", "lock", "IFEQ", token(n)) },
			func(n node) { n.do("DELEX", "lock") }, "foreign-release",
		},
		"HDEL": {setField, deleteField, func(n node) { n.do("HDEL", "locks", "pay") }, "foreign-release"},
		"MSETEX": {
			func(n node) bool { return n.do("MSETEX", 2, "from", token(n), "to", token(n), "NX", "PX", 2000) == "1" },
			func(n node) {
				n.do("DELIFEQ", "from", token(n))
				n.do("DELIFEQ", "to", token(n))
			},
			func(n node) { n.do("DEL", "from", "to") }, "foreign-release",
		},
	} {
		work := func(n node) {
			for !c.acquire(n) {
				time.Sleep(200 * time.Millisecond)
			}
			if n.do("GET", "paid") == "" {
				time.Sleep(100 * time.Millisecond)
				n.do("APPEND", "paid", "x")
			}
			if n.fixed {
				c.release(n)
			} else {
				c.buggy(n)
			}
		}
		t.Run(name, func(t *testing.T) {
			quick := search.Search{Options: options.Options{Quick: true}}
			findings, _ := runSearch(t, nodeApp(work, node.paidOnce, false), quick)
			if !slices.Equal(bugs(findings), []string{c.want}) {
				t.Errorf("the bugs are %q, want %s", bugs(findings), c.want)
			}
			if findings, report := runSearch(t, nodeApp(work, node.paidOnce, true), quick); report.ExitCode != 0 {
				t.Errorf("the fixed lock gives exit code %d with %q", report.ExitCode, bugs(findings))
			}
		})
	}
}
