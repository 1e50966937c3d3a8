package explore

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// releaseFunc releases a lease of a [newerLock].
type releaseFunc func(context.Context, fallbackLock) error

// newerLock is a [fallbackLock] with any release.
type newerLock struct {
	fallbackLock
	release releaseFunc
}

func (l newerLock) Acquire(ctx context.Context) (impl.Lease, error) {
	lease, err := l.fallbackLock.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return newerLock{lease.(fallbackLock), l.release}, nil
}

func (l newerLock) Release(ctx context.Context) error { return l.release(ctx, l.fallbackLock) }

// releaseBy returns a release that sends a command like DELEX, and calls fallback if the server lacks it.
func releaseBy(command string, fallback releaseFunc) releaseFunc {
	return func(ctx context.Context, l fallbackLock) error {
		switch n, err := l.Do(ctx, command, l.key, "IFEQ", l.token).Int(); {
		case err != nil && strings.Contains(err.Error(), "unknown command"):
			return fallback(ctx, l)
		case err == nil && n == 0:
			return impl.ErrNotHeld
		default:
			return err
		}
	}
}

func TestFallbackForOldRedisIsSearched(t *testing.T) {
	blind := func(ctx context.Context, l fallbackLock) error { return l.Del(ctx, l.key).Err() }
	script := func(ctx context.Context, l fallbackLock) error { return l.compareAndDelete(ctx) }
	none := func(err error) releaseFunc { return func(context.Context, fallbackLock) error { return err } }
	byVersion := func(ctx context.Context, l fallbackLock) error {
		if strings.Contains(l.Info(ctx, "server").Val(), "redis_version:7.") {
			return blind(ctx, l)
		}
		return releaseBy("DELEX", none(nil))(ctx, l)
	}
	for name, c := range map[string]struct {
		release            releaseFunc
		isSearched, hasBug bool
	}{
		"blind":          {releaseBy("DELEX", blind), true, true},
		"by-version":     {byVersion, true, true},
		"future-command": {releaseBy("FUTURE", blind), true, true},
		"script":         {releaseBy("DELEX", script), true, false},
		"error":          {releaseBy("DELEX", none(errors.New("too old"))), false, false},
		"ignored-error":  {releaseBy("DELEX", none(nil)), false, false},
	} {
		lock := impl.Spec{Name: name, New: func(env impl.Env) (impl.Lock, error) {
			client := redis.NewClient(env.Nodes[0].Options())
			return newerLock{fallbackLock{Client: client, key: "lock:" + env.Name, ttl: env.TTL}, c.release}, nil
		}}
		isSearched := false
		f, err := Exploration{Executor: runs.Of(lock), Lock: name, Seed: 1, PerClass: 1, keep: func(p plan) bool {
			isSearched = isSearched || p.scenario.Servers.Redis != ""
			return strings.HasPrefix(p.cause(), clientPause)
		}}.Run(t.Context())
		if f == nil || errors.Is(err, errUnsupported) != (name == "future-command") {
			t.Fatalf("%s: the search ended with %v", name, err)
		}
		hasBug := slices.ContainsFunc(f.Groups, func(g Group) bool {
			return g.Severity == checks.Bug && strings.HasSuffix(g.Plan, " on Redis 7.0")
		})
		if isSearched != c.isSearched || hasBug != c.hasBug {
			t.Errorf("%s: searched on Redis 7.0: %t, with a bug: %t", name, isSearched, hasBug)
		}
	}
}
