package confirm

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/redlock"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redsync"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/engine/blame"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

const (
	takeIfFree       = `if redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 1 end return 0`
	takeIfFreeOrMine = `local v = redis.call("GET", KEYS[1]) if v and v ~= ARGV[1] then return 0 end
		redis.call("SET", KEYS[1], ARGV[1], "PX", ARGV[2]) return 1`
	dropAny = `return redis.call("DEL", KEYS[1])`
)

// settled runs a scenario without its expectations, so that every violation is explained.
func settled(t *testing.T, scenario string, lock impl.Spec) judge.Run {
	t.Helper()
	s := load(t, scenario)
	s.Expect, lock.Name = nil, "mine"
	run, _ := runs.Executor{Confirm: Suspicions}.PlayScenario(t.Context(), s, lock, archive.Job{Seed: 1})
	if run.Error != "" {
		t.Fatal(run.Error)
	}
	return run
}

func violationsOf(run judge.Run, kind string) []checker.Found {
	var all []checker.Found
	for _, r := range run.Checks {
		all = append(all, slices.DeleteFunc(slices.Clone(r.Violations), func(v checker.Found) bool { return v.Kind != kind })...)
	}
	return all
}

// wantSchedule checks that only the first violation of a kind has a schedule, and that it has
// steps that match the patterns, in this order. A step reads "> who what @line".
func wantSchedule(t *testing.T, run judge.Run, kind string, patterns ...string) {
	t.Helper()
	all := violationsOf(run, kind)
	if len(all) == 0 {
		t.Fatalf("no violation of kind %s; the outcome is %s", kind, run.Outcome)
	}
	for _, v := range all[1:] {
		if v.Schedule != nil && v.Severity == all[0].Severity && v.Exemption == all[0].Exemption {
			t.Errorf("a later %s has a schedule too", kind)
		}
	}
	var text strings.Builder
	for _, s := range all[0].Schedule {
		fmt.Fprintf(&text, "%s%s %s @%s\n", map[bool]string{true: "> "}[s.Culprit], s.Who, s.What, s.Line)
	}
	if !regexp.MustCompile(`(?m)^` + strings.Join(patterns, `.*\n(.*\n)*`)).MatchString(text.String()) {
		t.Errorf("the schedule is\n%swant %q", &text, patterns)
	}
	if n := len(all[0].Schedule); n > maxSteps || strings.Count("\n"+text.String(), "\n> ") != 1 {
		t.Errorf("want at most %d steps and one culprit:\n%s", maxSteps, &text)
	}
}

func TestScheduleEndsWithTheHarm(t *testing.T) {
	wantSchedule(t, settled(t, "slow-work", impl.Spec{New: newLasting(takeIfFree, dropAny)}), checker.ForeignDelete,
		`c1 EVAL lasting:orders -> 1, owner c1#1, TTL 10s @internal/lock/confirm/elsewhere_test.go:\d+`,
		`n1 c1's key lasting:orders expires`,
		`c3 EVALSHA lasting:orders -> 1, owner c3#1`,
		`> c1 EVAL lasting:orders -> 1, deletes c3's key @internal/lock/confirm/elsewhere_test.go:\d+`,
		`c\d acquires the lock while c3 still holds it`)
}

func TestScheduleEndsWithTheExperiment(t *testing.T) {
	wantSchedule(t, settled(t, "calm", impl.Spec{New: newLasting(takeForEver, dropIfMine)}), checker.NoTTL,
		`> c1 EVAL lasting:orders -> 1, owner c1#1, no TTL`,
		`replay variation: c1 crashes right after its EVAL`,
		`c\d calls acquire and does not get the lock for`)
}

// A design limit is not worth a replay, so its schedule has no lines.
func TestScheduleOfALimit(t *testing.T) {
	wantSchedule(t, settled(t, "kleppmann-gc-pause", impl.Spec{New: basic.New}), checker.Overrun,
		`c1 SET lock:orders -> OK, owner c1#1, TTL 10s @$`, `c1 paused for 15s`, `n1 c1's key lock:orders expires`,
		`> c2 acquires the lock while c1 still holds it`)
	wantSchedule(t, settled(t, "slow-work", impl.Spec{New: redlock.New, Quorum: true}), checker.Overrun,
		`c1 SET redlock:orders on 5 nodes -> OK`, `n\d c1's key redlock:orders expires on \d nodes`)
}

func TestSharedTokenIsTheCause(t *testing.T) {
	fixed := func(script string) string { return strings.ReplaceAll(script, "ARGV[1]", `"host-7"`) }
	run := settled(t, "calm", impl.Spec{New: newLasting(fixed(takeIfFreeOrMine), fixed(dropIfMine))})
	wantSchedule(t, run, checker.SharedToken, `> c2 EVALSHA lasting:orders -> 1, same token as c1`, `c2 acquires the lock while c1 still holds it`)
	if causes := judge.Causes(run); causes[0].Kind != checker.SharedToken {
		t.Errorf("the cause is %s", causes[0].Name())
	}
	if run := settled(t, "calm", impl.Spec{New: newLasting(takeIfFreeOrMine, dropIfMine)}); run.Verdict != checker.Pass {
		t.Errorf("with distinct tokens: %s", run.Outcome)
	}
}

// notifying closes Lost a fixed time after it asked for the lock.
type notifying struct {
	*lasting
	after time.Duration
}

type notifyingLease struct {
	impl.Lease
	lost  chan struct{}
	timer *time.Timer
}

func (l notifying) Acquire(ctx context.Context) (impl.Lease, error) {
	end := time.Now().Add(l.after)
	lease, err := l.lasting.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	lost := make(chan struct{})
	return notifyingLease{lease, lost, time.AfterFunc(time.Until(end), func() { close(lost) })}, nil
}

func (l notifyingLease) Lost() <-chan struct{} { return l.lost }

func (l notifyingLease) Release(ctx context.Context) error {
	l.timer.Stop()
	return l.Lease.Release(ctx)
}

func TestLateNoticeIsTheCause(t *testing.T) {
	notifyAt := func(percent time.Duration) impl.Spec {
		return impl.Spec{Abilities: []string{impl.AbilityLost}, New: func(env impl.Env) (impl.Lock, error) {
			l, err := newLasting(takeIfFree, dropIfMine)(env)
			return notifying{l.(*lasting), env.TTL * percent / 100}, err
		}}
	}
	for _, scenario := range []string{"partition-holder", "slow-work"} {
		run := settled(t, scenario, notifyAt(120))
		wantSchedule(t, run, checker.LateNotice, `n1 c1's key lasting:orders expires`, `c\d acquires the lock while c1 still holds it`,
			`> c1 is notified that it lost the lock, 2s late`)
		if !slices.ContainsFunc(judge.Causes(run), func(c judge.Cause) bool { return c.Kind == checker.LateNotice }) {
			t.Errorf("%s: the late notice is not among the causes", scenario)
		}
	}
	for scenario, lock := range map[string]impl.Spec{"partition-holder": notifyAt(95), "kleppmann-gc-pause": notifyAt(100)} {
		if late := violationsOf(settled(t, scenario, lock), checker.LateNotice); len(late) > 0 {
			t.Errorf("%s: %s", scenario, late[0].Summary)
		}
	}
}

func TestLinesAreInTheDependencyThatIsTheLock(t *testing.T) {
	h, o, err := replay(t, load(t, "calm"), redsync.New)
	if err != nil || len(o.senders) == 0 {
		t.Fatalf("no command has callers; error %v", err)
	}
	for i, calls := range o.senders {
		if calls[0].File != "redsync/mutex.go" {
			t.Fatalf("%v was sent by %v", h.Events[i], calls)
		}
	}
}

func TestLockFrames(t *testing.T) {
	const goRedis = "github.com/redis/go-redis/v9"
	at := func(pkg, name string) call { return call{pkg, frame{File: "f.go", Line: 1, Func: name}} }
	client := []call{at("bufio", "Flush"), at(goRedis+"/internal/pool", "WithWriter"), at(goRedis, "process"), at(goRedis, "(*hooksMixin).processHook"), at(goRedis, "SetNX")}
	adapter := []call{at("shop/locks", "Acquire"), at(blame.Repository, "guarded")}
	for name, c := range map[string]struct {
		calls []call
		want  []string
	}{
		"a dependency":        {slices.Concat(client, []call{at("github.com/bsm/redislock", "obtain")}, adapter), []string{"redislock/f.go:1 obtain", "locks/f.go:1 Acquire"}},
		"a nested package":    {slices.Concat(client, []call{at("go.acme.dev/executor/v2/lock", "Lock")}, adapter), []string{"executor/lock/f.go:1 Lock", "locks/f.go:1 Acquire"}},
		"a wrapped socket":    {slices.Concat([]call{at("shop/net", "(*counted).Write")}, client, adapter), []string{"locks/f.go:1 Acquire"}},
		"an unknown client":   {slices.Concat([]call{at("example.org/resp", "flush"), at("example.org/resp", "Do")}, adapter), []string{"locks/f.go:1 Acquire"}},
		"no client library":   {slices.Concat([]call{at("fmt", "Fprintf"), at("shop/locks", "send")}, adapter), []string{"locks/f.go:1 send", "locks/f.go:1 Acquire"}},
		"a client's own lock": {slices.Concat([]call{at("example.org/resp", "Do"), at("example.org/resp/lock", "try")}, adapter), []string{"resp/lock/f.go:1 try", "locks/f.go:1 Acquire"}},
	} {
		if got := (program{module: "shop"}).lockFrames(c.calls, "shop").strings(); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestSourceLinesSkipASharedHelper(t *testing.T) {
	helper := frame{File: "lock.go", Line: 5}
	got := withoutHelpers(map[int]callStack{
		1: {helper, {File: "lock.go", Line: 20}},
		2: {helper, {File: "lock.go", Line: 40}},
	})
	if got[1].line() != "lock.go:20" || got[2].line() != "lock.go:40" {
		t.Errorf("lines are %v", got)
	}
}

func TestErrorDetail(t *testing.T) {
	for want, op := range map[string]history.Op{
		" (RedisException: server went away)": {Code: "UNKNOWN_OUTCOME", Error: "acquire orders: the request may have taken effect: unknown RedisException: server went away"},
		" (UNKNOWN_OUTCOME)":                  {Code: "UNKNOWN_OUTCOME", Error: "acquire orders: the request may have taken effect: i/o timeout"},
		"":                                    {Code: string(impl.CodeUnclassified), Error: "oh no"},
	} {
		if got := errorDetail(&op); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
