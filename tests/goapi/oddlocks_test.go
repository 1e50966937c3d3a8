//go:build integration

package goapi

import (
	"context"
	"crypto/sha1"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/checker"
)

// odd is a lock whose key, token and acquire request can vary.
type odd struct {
	client *redis.Client
	key    string
	ttl    time.Duration
	token  func() string
	ask    func(ctx context.Context, l *odd, token string) (bool, error)
}

const (
	askList  = `if redis.call("EXISTS", KEYS[1]) == 0 then redis.call("RPUSH", KEYS[1], ARGV[1]); redis.call("PEXPIRE", KEYS[1], ARGV[2]); return 1 end return 0`
	askBare  = `if redis.call("SET", ARGV[3], ARGV[1], "NX", "PX", ARGV[2]) then return 1 end return 0`
	askField = `if redis.call("EXISTS", KEYS[1]) == 0 then redis.call("HSET", KEYS[1], "owner", ARGV[1]); redis.call("PEXPIRE", KEYS[1], ARGV[2]); return 1 end return 0`
	// askNoted also records its owner in a key that is never deleted. askKept keeps a fencing
	// token in the lock's own key, so the end of the lease is a field.
	askNoted = `if redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then redis.call("SET", "last:" .. KEYS[1], "by " .. ARGV[1]); return 1 end return 0`
	askKept  = `local t = redis.call("TIME"); local now = t[1] * 1000 + math.floor(t[2] / 1000)
if redis.call("HEXISTS", KEYS[1], "owner") == 1 and tonumber(redis.call("HGET", KEYS[1], "end")) >= now then return 0 end
redis.call("HSET", KEYS[1], "owner", ARGV[1], "end", now + ARGV[2]); redis.call("HINCRBY", KEYS[1], "fence", 1); return 1`
	give = `local t = redis.call("TYPE", KEYS[1]).ok
if t == "hash" then if redis.call("HGET", KEYS[1], "owner") == ARGV[1] then return redis.call("HDEL", KEYS[1], "owner", "end") end return 0 end
if t == "list" and redis.call("LINDEX", KEYS[1], 0) == ARGV[1] or t == "string" and redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`
)

func askSet(ctx context.Context, l *odd, token string) (bool, error) {
	return l.client.SetNX(ctx, l.key, token, l.ttl).Result()
}

func askScript(script string, declare bool) func(context.Context, *odd, string) (bool, error) {
	return func(ctx context.Context, l *odd, token string) (bool, error) {
		var keys []string
		if declare {
			keys = []string{l.key}
		}
		n, err := l.client.Eval(ctx, script, keys, token, l.ttl.Milliseconds(), l.key).Int()
		return n == 1, err
	}
}

func (l *odd) Acquire(ctx context.Context) (holdfast.Lease, error) {
	token := l.token()
	got, err := l.ask(ctx, l, token)
	if err == nil && !got {
		err = holdfast.ErrNotObtained
	}
	return oddLease{l, token}, err
}

func (l *odd) Close() error { return l.client.Close() }

type oddLease struct {
	*odd
	token string
}

func (l oddLease) Release(ctx context.Context) error {
	n, err := l.client.Eval(ctx, give, []string{l.key}, l.token).Int()
	if err == nil && n == 0 {
		err = holdfast.ErrNotHeld
	}
	return err
}

// five has one lock on each node, each with its own token and key, and is held with a majority of
// them.
type five []*odd

func (all five) Acquire(ctx context.Context) (holdfast.Lease, error) {
	began := time.Now()
	var votes oddLeases
	for _, l := range all {
		if lease, err := l.Acquire(ctx); err == nil {
			votes = append(votes, lease)
		}
	}
	if len(votes) > len(all)/2 && time.Since(began) < all[0].ttl/2 {
		return votes, nil
	}
	return nil, errors.Join(holdfast.ErrNotObtained, votes.Release(context.WithoutCancel(ctx)))
}

func (all five) Close() error {
	var errs []error
	for _, l := range all {
		errs = append(errs, l.Close())
	}
	return errors.Join(errs...)
}

type oddLeases []holdfast.Lease

func (all oddLeases) Release(ctx context.Context) error {
	for _, l := range all {
		_ = l.Release(ctx) // a key that is not deleted expires
	}
	return nil
}

func number() string { return fmt.Sprint(10_000_000_000 + rand.Int64N(1_000_000_000)) }

func word() string { return fmt.Sprintf("token-%x", rand.Int64()) }

// TestOddLocks verifies that an unusual but sound lock is not accused.
func TestOddLocks(t *testing.T) {
	plain := func(env holdfast.Env) string { return "odd:" + env.Name }
	hashed := func(env holdfast.Env) string { return fmt.Sprintf("odd:%x", sha1.Sum([]byte(env.Name))) }
	build := func(key func(holdfast.Env) string, token func() string, ask func(context.Context, *odd, string) (bool, error)) func(holdfast.Env) (holdfast.Lock, error) {
		return func(env holdfast.Env) (holdfast.Lock, error) {
			return &odd{client: redis.NewClient(env.Nodes[0].Options()), key: key(env), ttl: env.TTL, token: token, ask: ask}, nil
		}
	}
	for _, tt := range []struct {
		name string
		new  func(holdfast.Env) (holdfast.Lock, error)
	}{
		{"tokens that are words", build(plain, word, askSet)},
		{"tokens that look like numbers", build(plain, number, askSet)},
		{"a number in a hash", build(plain, number, askScript(askField, true))},
		{"a list", build(plain, word, askScript(askList, true))},
		{"a key that its script does not declare", build(plain, word, askScript(askBare, false))},
		{"a key without the lock's name", build(hashed, word, askSet)},
		{"a note beside its key", build(plain, word, askScript(askNoted, true))},
		{"a key that stays", build(plain, word, askScript(askKept, true))},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for scenario, want := range map[string]string{"calm": "[]", "slow-work": "[exclusion: overrun updates: lost-update]"} {
				if got := fmt.Sprint(violations(t, holdfast.Config{Scenarios: []string{scenario}, New: tt.new})); got != want {
					t.Errorf("%s: %s, want %s", scenario, got, want)
				}
			}
		})
	}
}

// TestFiveLocksAsOne verifies that a quorum need not have one key or one token.
func TestFiveLocksAsOne(t *testing.T) {
	onEach := func(env holdfast.Env) (holdfast.Lock, error) {
		var all five
		for _, n := range env.Nodes {
			o := n.Options()
			o.MaxRetries, o.DialTimeout, o.ReadTimeout = -1, env.TTL/100, env.TTL/100
			all = append(all, &odd{client: redis.NewClient(o), key: "odd:" + env.Name + ":" + n.Name, ttl: env.TTL, token: word, ask: askSet})
		}
		return all, nil
	}
	for scenario, want := range map[string]string{"calm": "[]", "partition-minority": "[]", "slow-work": "[exclusion: overrun updates: lost-update]"} {
		if got := fmt.Sprint(violations(t, holdfast.Config{Scenarios: []string{scenario}, New: onEach, Quorum: true})); got != want {
			t.Errorf("%s: %s, want %s", scenario, got, want)
		}
	}
}

// violations runs the first scenario of a configuration, which must have a verdict.
func violations(t *testing.T, config holdfast.Config) []string {
	t.Helper()
	run, _ := runOnce(t, config, config.Scenarios[0])
	if run.Verdict != checker.Pass && run.Verdict != checker.Violation {
		t.Errorf("%s has no verdict: %s %s%q", run.Scenario, run.Verdict, run.Error, run.Mismatches)
	}
	var out []string
	for _, c := range run.Checks {
		if c.Verdict == checker.Violation {
			out = append(out, c.Name+": "+c.Kind)
		}
	}
	slices.Sort(out)
	return out
}
