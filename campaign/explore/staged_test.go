package explore

import (
	"context"
	"crypto/rand"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/impl"
)

func isStaged(p plan) bool { return p.staged }

// drawsFirst counts its fence before it has the lock.
type drawsFirst struct{ deaf }

func (l drawsFirst) Acquire(ctx context.Context) (impl.Lease, error) {
	fence, err := l.c.Incr(ctx, "fences").Uint64()
	if err != nil {
		return nil, err
	}
	lease := deafLease{l.deaf, rand.Text(), time.Now().Add(l.ttl)}
	switch ok, err := l.c.SetNX(ctx, l.key, lease.id, l.ttl).Result(); {
	case err != nil:
		return nil, err
	case !ok:
		return nil, impl.ErrNotObtained
	}
	return drawnLease{lease, fence}, nil
}

type drawnLease struct {
	deafLease
	fence uint64
}

func (l drawnLease) Fence() uint64 { return l.fence }

// TestAHoldBetweenTwoCommands is found by a short search.
func TestAHoldBetweenTwoCommands(t *testing.T) {
	lock := impl.Spec{Name: "draws-first", Abilities: []string{impl.AbilityUntil, impl.AbilityFence}, New: func(env impl.Env) (impl.Lock, error) {
		return drawsFirst{deaf{redis.NewClient(env.Nodes[0].Options()), "lock:" + env.Name, env.TTL}}, nil
	}}
	f, err := Exploration{Kit: runs.Of(lock), Lock: lock.Name, Seed: 1, Runs: 30}.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if g, ok := f.has(checks.Linearizability, "not-linearizable", "slow request at SET in acquire"); !ok || g.Excused {
		t.Errorf("not found in %d runs: %s %v", f.Played, titles(f), f.Failures)
	}
}

func TestStagedPlansFindTheirMistakes(t *testing.T) {
	for name, kind := range map[string]string{
		"subscribes-late": "no-grant", "signal-deleted": "no-grant",
		"until-from-reply": "too-late", "elapsed-in-other-unit": "too-late", "renewal-stops-after-one-error": "stopped",
	} {
		if f := explored(t, Exploration{Lock: name, keep: isStaged}); len(f.Groups) == 0 || f.Groups[0].Kind != kind {
			t.Errorf("%s: not found in %d runs: %s", name, f.Played, titles(f))
		}
	}
}

func TestCorrectLocksSurviveWhatIsStaged(t *testing.T) {
	for _, name := range []string{"reference", "pubsub", "signal"} {
		if f := explored(t, Exploration{Lock: name, keep: isStaged}); len(f.Groups) > 0 || f.Played <= len(moods) || f.Unstruck > 0 {
			t.Errorf("%s: %d runs, %d not struck, %s", name, f.Played, f.Unstruck, titles(f))
		}
	}
}
