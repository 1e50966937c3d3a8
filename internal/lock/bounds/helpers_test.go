package bounds

import (
	"context"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/impl/redlock"
	"github.com/holdfast-io/holdfast/scenarios"
)

// parse returns the bounds with some keys. Their TTL is 10s unless it is given.
func parse(t *testing.T, flow string) Bounds {
	t.Helper()
	if !strings.Contains(flow, "ttl:") {
		flow += ", ttl: 10s"
	}
	b, err := Parse("bounds.yaml", []byte("{"+flow+"}"))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// lockNamed returns a built-in lock, or one of the designs that only these tests have.
func lockNamed(t *testing.T, name string) Lock {
	t.Helper()
	switch name {
	case "redlock-checks":
		checksValidity := func(s *impl.Spec) { s.New, s.Drift = redlock.NewWithValidity, redlock.Drift }
		return InProcess(own.Redlock().Variant(name, checksValidity))
	case "expiry-in-value":
		return InProcess(scripted(name, `local t = redis.call("TIME") local now = t[1] * 1000 + math.floor(t[2] / 1000)
if tonumber(redis.call("HGET", KEYS[1], "until") or 0) > now then return 0 end
redis.call("HSET", KEYS[1], "until", string.format("%d", now + ARGV[2])) return 1`))
	case "looks-then-sets":
		return InProcess(scripted(name, `return 1 - redis.call("EXISTS", KEYS[1])`,
			`redis.call("SET", KEYS[1], ARGV[1], "PX", ARGV[2]) return 1`))
	case "never-granted":
		return InProcess(scripted(name, `return 0`))
	case "untraced-watchdog":
		return withoutTrace(lockNamed(t, "watchdog"))
	}
	all := own.All()
	i := slices.IndexFunc(all, func(s impl.Spec) bool { return s.Name == name })
	if i < 0 {
		t.Fatalf("there is no lock %s", name)
	}
	return InProcess(all[i])
}

// withoutTrace hides what the servers do, as for a lock in another store.
func withoutTrace(l Lock) Lock {
	run := l.Run
	l.Run = func(ctx context.Context, s *scenarios.Scenario, ttl time.Duration) (*history.History, error) {
		h, err := run(ctx, s, ttl)
		if err == nil {
			h.Header.Traced = false
			h.Events = slices.DeleteFunc(h.Events, func(ev history.Event) bool { return ev.Server != nil })
		}
		return h, err
	}
	return l
}

// scriptedLock is granted if each of its scripts returns 1. It releases by deleting its key.
type scriptedLock struct {
	*redis.Client
	env     impl.Env
	scripts []string
}

func scripted(name string, scripts ...string) impl.Spec {
	return impl.Spec{Name: name, New: func(env impl.Env) (impl.Lock, error) {
		return &scriptedLock{Client: redis.NewClient(env.Nodes[0].Options()), env: env, scripts: scripts}, nil
	}}
}

func (l *scriptedLock) Acquire(ctx context.Context) (impl.Lease, error) {
	token := fmt.Sprint("token-", rand.Int63())
	for _, script := range l.scripts {
		switch n, err := l.Eval(ctx, script, []string{l.env.Name}, token, l.env.TTL.Milliseconds()).Int(); {
		case err != nil:
			return nil, err
		case n == 0:
			return nil, impl.ErrNotObtained
		}
	}
	return l, nil
}

func (l *scriptedLock) Release(ctx context.Context) error { return l.Del(ctx, l.env.Name).Err() }
