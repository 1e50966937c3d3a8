package app_test

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// keepsDeadlineInLetters has a lease of 40 s, which no request shows: the deadline is written in base 36. The broken
// variant releases the lock without a look at its owner.
func keepsDeadlineInLetters(n node) {
	const take = `local v = redis.call("get", KEYS[1])
		if v and v ~= "free" and v > ARGV[1] then return 0 end
		redis.call("set", KEYS[1], ARGV[2]) return 1`
	const releaseOwn = ifOwnValue + `redis.call("set", KEYS[1], "free") return 1`
	letters := func(t time.Time) string { return "x" + strconv.FormatInt(t.UnixMilli(), 36) }
	var deadline string
	for {
		deadline = letters(time.Now().Add(40 * time.Second))
		if n.do("EVAL", take, 1, "slot", letters(time.Now()), deadline) == "1" {
			break
		}
		time.Sleep(time.Second)
	}
	n.store(n.readFor(shortWork))
	if n.fixed {
		n.do("EVAL", releaseOwn, 1, "slot", deadline)
	} else {
		n.do("SET", "slot", "free")
	}
}

const ifOwnValue = `if redis.call("get", KEYS[1]) ~= ARGV[1] then return 0 end `

// Only a pause that outlasts the lease shows the bug, so the search must have measured the lease.
func TestALeaseThatCannotBeReadIsMeasured(t *testing.T) {
	race.Never(t, sameCode)
	for fixed, want := range map[bool][]string{false: {"foreign-release"}, true: nil} {
		o := options.Options{Workers: 3, Quick: true}
		findings, report := runSearch(t, nodeApp(keepsDeadlineInLetters, node.counted, fixed), search.Search{Options: o})
		isLimitSeen := slices.Contains(causesOf(findings), "paused-holder")
		if !hasVerdict(report) || !slices.Equal(bugs(findings), want) || (fixed && !isLimitSeen) {
			t.Errorf("fixed is %v: %s", fixed, describeSearch(findings, report))
		}
	}
}
