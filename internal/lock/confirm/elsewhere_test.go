package confirm

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/scenarios"
)

// lasting leaves a key that never expires: what that means depends on its scripts.
type lasting struct {
	client     *redis.Client
	key        string
	ttl        time.Duration
	take, drop *redis.Script
}

func newLasting(take, drop string) impl.New {
	return func(env impl.Env) (impl.Lock, error) {
		return &lasting{
			client: redis.NewClient(env.Nodes[0].Options()), key: "lasting:" + env.Name, ttl: env.TTL,
			take: redis.NewScript(take), drop: redis.NewScript(drop),
		}, nil
	}
}

func (l *lasting) Acquire(ctx context.Context) (impl.Lease, error) {
	id := impl.NewIdentifier()
	got, err := l.take.Run(ctx, l.client, []string{l.key}, id, l.ttl.Milliseconds()).Int()
	if err != nil {
		return nil, impl.FromRedis("acquire", "n1", l.key, err)
	}
	if got == 0 {
		return nil, impl.ErrNotObtained.With("acquire", "n1", l.key, nil)
	}
	return lastingLease{l, id}, nil
}

func (l *lasting) Close() error { return l.client.Close() }

type lastingLease struct {
	*lasting
	id string
}

func (s lastingLease) Release(ctx context.Context) error {
	return s.drop.Run(ctx, s.client, []string{s.key}, s.id).Err()
}

const (
	serverTime = `local t = redis.call("TIME") local now = t[1] * 1000 + math.floor(t[2] / 1000) `
	// The key stores its own expiry time.
	takeRecord = serverTime + `if tonumber(redis.call("HGET", KEYS[1], "until") or 0) > now then return 0 end
		redis.call("HSET", KEYS[1], "by", ARGV[1], "until", now + ARGV[2]) return 1`
	dropRecord = `if redis.call("HGET", KEYS[1], "by") == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`
	// The key stores no expiry time, and was meant to have a TTL.
	takeForEver = `if redis.call("SETNX", KEYS[1], ARGV[1]) == 0 then return 0 end return 1`
	dropIfMine  = `if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`
)

// A suspicion in a stored history is replayed if the lock is known, and is otherwise undecided.
func TestStoredHistory(t *testing.T) {
	s, err := scenarios.Load("calm")
	if err != nil {
		t.Fatal(err)
	}
	lock := impl.Spec{Name: "lasting", New: newLasting(takeForEver, dropIfMine)}
	_, h := runs.Executor{}.PlayScenario(t.Context(), s, lock, archive.Job{Seed: 1})
	for verdict, executor := range map[checker.Verdict]runs.Executor{
		checker.Violation: {Confirm: Suspicions, Find: func(string) (impl.Spec, bool) { return lock, true }},
		checker.Unknown:   {Confirm: Suspicions},
	} {
		if got := executor.Check(t.Context(), archive.Job{Scenario: "calm", Lock: "lasting", Seed: 1}, h, nil); got.Verdict != verdict {
			t.Errorf("%s, want %s", got.Verdict, verdict)
		}
	}
}

// A run on real servers cannot be replayed, so the same scenario in the simulator decides whether a
// key without an expiry does harm.
func TestSuspectedOnRealServers(t *testing.T) {
	s, err := scenarios.Load("calm")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]struct {
		build     impl.New
		simulated bool
		verdict   checker.Verdict
		says      string
	}{
		"a record":               {newLasting(takeRecord, dropRecord), true, checker.Unknown, "suspected: "},
		"for ever":               {newLasting(takeForEver, dropIfMine), true, checker.Violation, "in the simulator c"},
		"no simulator to ask":    {newLasting(takeForEver, dropIfMine), false, checker.Unknown, "suspected: "},
		"a record, no simulator": {newLasting(takeRecord, dropRecord), false, checker.Unknown, "suspected: "},
	} {
		t.Run(name, func(t *testing.T) {
			lock := impl.Spec{Name: "lasting", New: want.build}
			run, h := runs.Executor{}.PlayScenario(t.Context(), s, lock, archive.Job{Seed: 1})
			run.World = string(cluster.Process)
			if !want.simulated {
				lock.New = func(impl.Env) (impl.Lock, error) { return nil, impl.ErrUnreachable }
			}
			run = Suspicions(t.Context(), runs.Executor{Confirm: Suspicions}, s, lock, archive.Job{Seed: 1, World: run.World}, run, h)
			if run.Verdict != want.verdict || run.Matched {
				t.Errorf("verdict %s, matched %v, want %s", run.Verdict, run.Matched, want.verdict)
			}
			for _, r := range run.Checks {
				if r.Name != checks.TTL {
					continue
				}
				says := r.Reason
				if len(r.Violations) > 0 && r.Violations[0].Shown != nil {
					says = r.Violations[0].Shown.Tried
				}
				again := run
				again.Checks = checker.Judge(h)
				if back := judge.Recall(again, run); back.Verdict != run.Verdict {
					t.Errorf("judged again: %s, was %s", back.Verdict, run.Verdict)
				}
				if r.Verdict != want.verdict || !strings.HasPrefix(says, want.says) {
					t.Errorf("%s, %q, want %s, %q", r.Verdict, says, want.verdict, want.says)
				}
			}
		})
	}
}
