//go:build !small

package judge_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

const (
	dropOwn  = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0`
	renewOwn = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("PEXPIRE", KEYS[1], ARGV[2]) or 0`

	takePermit = `local t = redis.call("TIME") local now = t[1] * 1000 + math.floor(t[2] / 1000)
for permit = 1, 2 do
  local v = redis.call("HGET", KEYS[1], permit)
  if not v or tonumber(string.match(v, "%d+")) < now then
    redis.call("HSET", KEYS[1], permit, string.format("%d ", now + ARGV[2]) .. ARGV[1])
    return tostring(permit)
  end
end
return ""`
	dropPermit = `local v = redis.call("HGET", KEYS[1], ARGV[2]) or ""
return string.find(v, ARGV[1], 1, true) and redis.call("HDEL", KEYS[1], ARGV[2]) or 0`
)

// flawedLock has a flaw unless it is fixed. Its acquire is what differs between the cases.
type flawedLock struct {
	impl.Env
	nodes   []*redis.Client
	isFixed bool
	acquire func(l flawedLock, ctx context.Context, token string) (impl.Lease, error)
}

func (l flawedLock) Acquire(ctx context.Context) (impl.Lease, error) {
	return l.acquire(l, ctx, impl.NewIdentifier())
}

func (l flawedLock) Close() error {
	for _, node := range l.nodes {
		node.Close()
	}
	return nil
}

// hasMajority runs a script on every node.
func (l flawedLock) hasMajority(ctx context.Context, script, token string) bool {
	votes := 0
	for _, node := range l.nodes {
		yes, _ := node.Eval(ctx, script, []string{l.Name}, token, l.TTL.Milliseconds()).Int()
		votes += yes
	}
	return votes > len(l.nodes)/2
}

type releaseFunc func(context.Context) error

func (f releaseFunc) Release(ctx context.Context) error { return f(ctx) }

// acquirePermit's release deletes its numbered permit, whoever has it.
func (l flawedLock) acquirePermit(ctx context.Context, token string) (impl.Lease, error) {
	node, keys := l.nodes[0], []string{l.Name}
	permit, err := node.Eval(ctx, takePermit, keys, token, l.TTL.Milliseconds()).Text()
	if err != nil || permit == "" {
		return nil, impl.ErrNotObtained
	}
	return releaseFunc(func(ctx context.Context) error {
		if l.isFixed {
			return node.Eval(ctx, dropPermit, keys, token, permit).Err()
		}
		return node.HDel(ctx, l.Name, permit).Err()
	}), nil
}

// acquireOnSignal waits until a release wakes it.
func (l flawedLock) acquireOnSignal(ctx context.Context, token string) (impl.Lease, error) {
	node := l.nodes[0]
	for ctx.Err() == nil {
		if node.SetNX(ctx, l.Name, token, l.TTL).Val() {
			return releaseFunc(func(ctx context.Context) error {
				l.hasMajority(ctx, dropOwn, token)
				return node.RPush(ctx, "signal", 1).Err()
			}), nil
		}
		wait := 4 * l.TTL
		if l.isFixed {
			wait = node.PTTL(ctx, l.Name).Val()
		}
		node.BLPop(ctx, max(wait, time.Second), "signal")
	}
	return nil, impl.ErrNotObtained
}

type renewedLease struct {
	releaseFunc
	lost <-chan struct{}
}

func (l renewedLease) Lost() <-chan struct{} { return l.lost }

// acquireRenewed reports a loss only when its last confirmed lease ends.
func (l flawedLock) acquireRenewed(ctx context.Context, token string) (impl.Lease, error) {
	const take = `return redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) and 1 or 0`
	if !l.hasMajority(ctx, take, token) {
		l.hasMajority(ctx, dropOwn, token)
		return nil, impl.ErrNotObtained
	}
	held, end := context.WithCancel(l.Context)
	expiry := time.AfterFunc(l.TTL*9/10, end)
	go func() {
		for {
			select {
			case <-held.Done():
				return
			case <-time.After(l.TTL / 3):
			}
			if l.hasMajority(held, renewOwn, token) {
				expiry.Reset(l.TTL * 9 / 10)
			} else if l.isFixed {
				end()
			}
		}
	}()
	return renewedLease{lost: held.Done(), releaseFunc: func(ctx context.Context) error {
		expiry.Stop()
		end()
		l.hasMajority(ctx, dropOwn, token)
		return nil
	}}, nil
}

// The table in tests/verdicts has a lock for every Fix. These locks once got the title or the Fix of another flaw.
func TestFixesCureUnusualLocks(t *testing.T) {
	const keysLost = "name: keys-lost\nabout: All nodes lose the key in long work.\ntopology: independent\n" +
		"nodes: 3\nclients: 2\nworkload: {hold: 1.5ttl}\nlength: 2ttl\n" +
		"nemesis: [{when: {op: acquire, type: ok, nth: 1, after: 0.1ttl}, flush: {node: [nodes]}}]"
	for name, c := range map[string]struct {
		lock             impl.Spec
		acquire          func(flawedLock, context.Context, string) (impl.Lease, error)
		scenario, inline string
		title, fix       string
	}{
		"a release of any permit": {
			impl.Spec{Kind: impl.KindSemaphore, Permits: 2}, flawedLock.acquirePermit, "slow-work", "",
			"another client's hold is deleted", "Remove only this acquisition's own token",
		},
		"a waiter that only a release wakes": {
			impl.Spec{}, flawedLock.acquireOnSignal, "holder-dies", "",
			"nobody can acquire it", "when the key's expiry is due",
		},
		"a quorum's refusal that is ignored": {
			impl.Spec{Quorum: true, Abilities: []string{impl.AbilityRenews, impl.AbilityLost}},
			flawedLock.acquireRenewed, "keys-lost", keysLost,
			"notified too late", "at the first refused renewal",
		},
	} {
		bugs := func(isFixed bool) (all []string) {
			lock := c.lock
			lock.Name, lock.UncheckedRelease = "flawed", true
			lock.New = func(env impl.Env) (impl.Lock, error) {
				l := flawedLock{Env: env, isFixed: isFixed, acquire: c.acquire}
				for _, node := range env.Nodes {
					l.nodes = append(l.nodes, redis.NewClient(node.Options()))
				}
				return l, nil
			}
			job := archive.Job{Scenario: c.scenario, Inline: c.inline, Lock: lock.Name, World: "sim", Seed: 1, Auto: true}
			run, _ := runs.Of(lock).Play(t.Context(), job, runs.Output{})
			if run.Error != "" {
				t.Fatalf("%s: %s", name, run.Error)
			}
			for _, cause := range judge.Causes(run) {
				if cause.Severity() == checks.Bug {
					all = append(all, cause.Title()+": "+cause.Advice())
				}
			}
			return all
		}
		found := bugs(false)
		if len(found) != 1 || !strings.Contains(found[0], c.title) || !strings.Contains(found[0], c.fix) {
			t.Errorf("%s: got %q, want one bug with %q and %q", name, found, c.title, c.fix)
		}
		if left := bugs(true); len(left) > 0 {
			t.Errorf("%s: the fix leaves %q", name, left)
		}
	}
}
