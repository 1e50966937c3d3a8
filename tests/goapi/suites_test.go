package goapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/system/wait"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// scripted is a lock as people write it, of scripts that get its key, a token,
// the TTL in milliseconds and the lock's name, and answer 1 for a yes. Each
// script of a list is a command of its own: what lies between two of them is
// where others come in.
type scripted struct {
	client     *redis.Client
	env        holdfast.Env
	take, give []string
	waits      bool // asks again and again
	deaf       bool // to the end of its context
}

func (l *scripted) run(ctx context.Context, token string, all []string) (bool, error) {
	for _, script := range all {
		n, err := l.client.Eval(ctx, script, []string{"lock:" + l.env.Name}, token, l.env.TTL.Milliseconds(), l.env.Name).Int()
		if err != nil || n == 0 {
			return false, err
		}
	}
	return true, nil
}

func (l *scripted) Acquire(ctx context.Context) (holdfast.Lease, error) {
	token := word()
	if l.deaf {
		ctx = context.WithoutCancel(ctx)
	}
	for {
		got, err := l.run(ctx, token, l.take)
		if got || err != nil {
			return &scriptedLease{l, token}, err
		}
		if !l.waits || wait.For(ctx, l.env.TTL/50) != nil {
			return nil, holdfast.ErrNotObtained
		}
	}
}

func (l *scripted) Close() error { return l.client.Close() }

type scriptedLease struct {
	*scripted
	token string
}

func (l *scriptedLease) Release(ctx context.Context) error {
	got, err := l.run(ctx, l.token, l.give)
	if err == nil && !got {
		err = holdfast.ErrNotHeld
	}
	return err
}

type two struct{ *scripted }

func (two) Permits() int { return 2 }

const (
	isFree  = `return 1 - redis.call("EXISTS", KEYS[1])`
	isMine  = `return redis.call("GET", KEYS[1]) == ARGV[1] and 1 or 0`
	set     = `redis.call("SET", KEYS[1], ARGV[1], "PX", ARGV[2]) return 1`
	setNX   = `return redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) and 1 or 0`
	del     = `return redis.call("DEL", KEYS[1])`
	delMine = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0`
	prolong = `redis.call("PEXPIRE", KEYS[1], ARGV[2]) return 1`
	permit  = `local t = redis.call("TIME") local now = t[1] * 1000 + math.floor(t[2] / 1000)
redis.call("ZREMRANGEBYSCORE", KEYS[1], "-inf", now)
if redis.call("ZCARD", KEYS[1]) >= 2 then return 0 end
redis.call("ZADD", KEYS[1], now + ARGV[2], ARGV[1]) return redis.call("PEXPIRE", KEYS[1], ARGV[2])`
	permitBack  = `return redis.call("ZREM", KEYS[1], ARGV[1])`
	anothersToo = `return #redis.call("ZPOPMIN", KEYS[1])`
)

// TestSuitesCatchWhatPeopleWrite plays single scenarios of the suites against
// locks with one mistake and their twins without it, which are accused of nothing.
func TestSuitesCatchWhatPeopleWrite(t *testing.T) {
	race.Never(t, "runs that follow one another")
	for _, tt := range []struct {
		name, scenario string
		take, give     []string
		permits        bool
		waits, deaf    bool
		want           string
	}{
		{name: "right", scenario: "slow-links"},
		{name: "looks, then takes", scenario: "slow-links", take: []string{isFree, set}, want: "ownership: foreign-overwrite"},
		{name: "looks, then deletes", scenario: "pause-at-work", give: []string{isMine, del}, want: "exclusion: overrun"},
		{name: "deletes whoever has it", scenario: "pause-at-work", give: []string{del}, want: "ownership: foreign-delete"},
		{name: "one key for all names", scenario: "short-patience", take: []string{strings.ReplaceAll(setNX, "KEYS[1]", `"lock:orders"`)},
			give: []string{strings.ReplaceAll(delMine, "KEYS[1]", `"lock:orders"`)}, want: "linearizability: refused-free"},
		{name: "right, and its holder dies", scenario: "holder-dies"},
		{name: "waiters lengthen what they wait for", scenario: "holder-dies", take: []string{prolong, setNX}, want: "liveness: no-grant"},
		{name: "right, and waits", scenario: "short-patience", waits: true},
		{name: "heeds no deadline", scenario: "short-patience", waits: true, deaf: true, want: "deadline: late-return"},
		{name: "right, two permits", scenario: "calm", permits: true, take: []string{permit}, give: []string{permitBack}},
		{name: "three for two", scenario: "calm", permits: true, take: []string{strings.Replace(permit, ">=", ">", 1)}, give: []string{permitBack}, want: "exclusion: broken"},
		{name: "gives back another's permit", scenario: "slow-work", permits: true, take: []string{permit}, give: []string{anothersToo}, want: "exclusion: broken"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.take == nil {
				tt.take = []string{setNX}
			}
			if tt.give == nil {
				tt.give = []string{delMine}
			}
			got := inSuite(t, tt.scenario, func(env holdfast.Env) (holdfast.Lock, error) {
				l := &scripted{client: redis.NewClient(env.Nodes[0].Options()), env: env, take: tt.take, give: tt.give, waits: tt.waits, deaf: tt.deaf}
				if tt.permits {
					return two{l}, nil
				}
				return l, nil
			})
			if tt.want == "" && len(got) > 0 || tt.want != "" && !slices.Contains(got, tt.want) {
				t.Errorf("%v, want %s", got, tt.want)
			}
		})
	}
}

// inSuite plays a scenario of the lease suite as [Test] does.
func inSuite(t *testing.T, name string, build func(holdfast.Env) (holdfast.Lock, error)) []string {
	t.Helper()
	run, plays := runOnce(t, holdfast.Config{Suite: holdfast.SuiteLease, New: build}, name)
	if !slices.Contains(plays, name) || run.Error != "" || run.Verdict == checker.Unknown {
		t.Fatalf("%s is not in the suite, or proves nothing: %s%q", name, run.Error, run.Mismatches)
	}
	var out []string
	for _, check := range run.Checks {
		if check.Verdict == checker.Violation {
			out = append(out, fmt.Sprintf("%s: %s", check.Name, check.Kind))
		}
	}
	return out
}

// runOnce runs one scenario, fitted to the lock, and also returns the configuration's scenarios.
func runOnce(t *testing.T, c holdfast.Config, scenario string) (reports.Run, []string) {
	t.Helper()
	lock, plays, err := c.Look()
	s, missing := scenarios.Load(scenario)
	if err = errors.Join(err, missing); err != nil {
		t.Fatal(err)
	}
	s.Suit(lock)
	s.Expect = nil
	run, _ := runs.Kit{}.PlayScenario(t.Context(), s, lock, store.Job{World: string(cluster.Sim), Seed: 1})
	return run, plays
}
