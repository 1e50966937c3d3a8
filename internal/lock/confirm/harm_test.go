package confirm

import (
	"context"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/nemesis"
)

// TestDataLossExplainsHarmToTheNextHolder: after a clock jump, a second holder beside a later
// lease does not confirm that a command has ended an earlier one.
func TestDataLossExplainsHarmToTheNextHolder(t *testing.T) {
	s := load(t, "kleppmann-clock-jump")
	s.Expect = nil
	_, h := runs.Executor{}.PlayScenario(t.Context(), s, impl.Spec{Name: "basic", New: basic.New}, archive.Job{Seed: 1})
	b := newConfirmer(t.Context(), runs.Executor{}, s, impl.Spec{}, archive.Job{}, judge.TraceOf(judge.Run{}, h), h)
	harm := b.harm.all[0]
	if harm.Kind != checker.Broken {
		t.Fatalf("the first harm is %s", harm.Kind)
	}
	for _, c := range []struct {
		kind                    string
		isSameHolder, explained bool
	}{{checker.Overwritten, true, false}, {checker.Overwritten, false, true}, {checker.Deleted, false, true}, {checker.DataLost, false, false}} {
		suspected := violation{checks.Lease, checker.Found{Kind: c.kind}}
		if c.isSameHolder {
			suspected.Roles = checker.Roles{checker.RoleHolder: harm.holder()}
		}
		if got := (&suspicion{confirmer: b, violation: suspected}).explainedByDataLoss(harm); got != c.explained {
			t.Errorf("%s, harm to the same holder %v: explained is %v", c.kind, c.isSameHolder, got)
		}
	}
}

// The scripts of a lock that stores the end of its lease in place of a TTL.
const (
	takeOver = `local t = redis.call("TIME"); local now = t[1] * 1000 + math.floor(t[2] / 1000)
local held = redis.call("GET", KEYS[1])
if held and tonumber(string.match(held, "%d+$")) > now then return 0 end
redis.call("SET", KEYS[1], ARGV[1] .. " " .. string.format("%d", now + ARGV[2])); return 1`
	dropOwn = `local held = redis.call("GET", KEYS[1])
if held and string.sub(held, 1, #ARGV[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`
)

// TestShortWaitDoesNotConfirmAKeyWithoutExpiry: a lock may store the end of its lease in place
// of a TTL. A lost reply then blocks it for a TTL, as with any lock, and not forever.
func TestShortWaitDoesNotConfirmAKeyWithoutExpiry(t *testing.T) {
	for _, c := range []struct {
		take string
		wait float64
		want bool
	}{{takeOver, 0.5, false}, {takeForEver, 2, true}} {
		s := load(t, "calm")
		s.Expect, s.Length, s.Final.Wait = nil, nemesis.TTLs(0.1), nemesis.TTLs(c.wait)
		s.Nemesis = nemesis.Plan{{Fault: nemesis.LoseReply{Client: "c1", Node: "n1", Command: "EVAL", Nth: 1}}}
		lock := impl.Spec{Name: "mine", New: newLasting(c.take, dropOwn)}
		run, _ := runs.Executor{Confirm: Suspicions}.PlayScenario(t.Context(), s, lock, archive.Job{Seed: 1})
		if len(violationsOf(run, checker.NoGrant)) == 0 {
			t.Fatalf("nobody waited: %s %s", run.Outcome, run.Error)
		}
		if got := len(violationsOf(run, checker.NoTTL))+len(violationsOf(run, checker.NoTTLKey)) > 0; got != c.want {
			t.Errorf("blocked for ever: %v, want %v", got, c.want)
		}
	}
}

// jammed is a lock that refuses by itself once it has been granted.
type jammed struct {
	*lasting
	isJammed bool
}

func (l *jammed) Acquire(ctx context.Context) (impl.Lease, error) {
	if l.isJammed {
		return nil, impl.ErrNotObtained
	}
	lease, err := l.lasting.Acquire(ctx)
	l.isJammed = err == nil
	return lease, err
}

// Nobody gets this lock again, but no key keeps them out: they have stopped asking.
func TestOnlyAWaitBehindTheKeyConfirmsThatItHasNoExpiry(t *testing.T) {
	build := newLasting(takeOver, dropOwn)
	lock := impl.Spec{Name: "mine", New: func(env impl.Env) (impl.Lock, error) {
		l, err := build(env)
		return &jammed{lasting: l.(*lasting)}, err
	}}
	run, _ := runs.Executor{Confirm: Suspicions}.PlayScenario(t.Context(), load(t, "calm"), lock, archive.Job{Seed: 1})
	if len(violationsOf(run, checker.NoGrant)) == 0 {
		t.Fatalf("nobody waited: %s %s", run.Outcome, run.Error)
	}
	if blamed := violationsOf(run, checker.NoTTL); len(blamed) > 0 {
		t.Errorf("the wait confirms: %s", blamed[0].Summary)
	}
}
