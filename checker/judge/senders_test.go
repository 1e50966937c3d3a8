//go:build !small

package judge_test

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// blindLock deletes its key without comparing the token in some of its steps. It sends each delete from a new
// goroutine, so that only the history can show the step.
type blindLock struct {
	*redis.Client
	env     impl.Env
	blindIn string
}

type blindLease struct {
	*blindLock
	token string
}

const ifMine = `if redis.call("GET", KEYS[1]) ~= ARGV[1] then return 0 end `

func (l blindLease) remove(step string) error {
	ctx, done := context.Background(), make(chan error)
	go func() {
		if strings.Contains(l.blindIn, step) {
			done <- l.Del(ctx, l.env.Name).Err()
			return
		}
		done <- l.Eval(ctx, ifMine+`return redis.call("DEL", KEYS[1])`, []string{l.env.Name}, l.token).Err()
	}()
	return <-done
}

func (l *blindLock) Acquire(ctx context.Context) (impl.Lease, error) {
	lease := blindLease{l, impl.NewIdentifier()}
	if isSet, err := l.SetNX(ctx, l.env.Name, lease.token, l.env.TTL).Result(); !isSet {
		_ = lease.remove("acquire") // the first error is the cause
		return nil, cmp.Or(err, error(impl.ErrNotObtained))
	}
	return lease, nil
}

func (l blindLease) Extend(ctx context.Context) error {
	script := ifMine + `return redis.call("PEXPIRE", KEYS[1], ARGV[2])`
	n, err := l.Eval(ctx, script, []string{l.env.Name}, l.token, l.env.TTL.Milliseconds()).Int()
	if err == nil && n == 0 {
		_ = l.remove("renew") // the lease is lost in any case
		return impl.ErrNotHeld
	}
	return err
}

func (l blindLease) Release(context.Context) error { return l.remove("release") }

func blindIn(steps string) runs.Executor {
	return runs.Of(impl.Spec{
		Name: "blind", SilentRelease: true, Abilities: []string{impl.AbilityExtend},
		New: func(env impl.Env) (impl.Lock, error) {
			o := env.Nodes[0].Options()
			o.MaxRetries, o.ReadTimeout = -1, env.TTL/20
			return &blindLock{redis.NewClient(o), env, steps}, nil
		},
	})
}

func TestTheHistoryShowsWhichStepDeletes(t *testing.T) {
	const (
		lateExtend = "workload: {hold: 1.5ttl, extend: 1.3ttl}\nlength: 2ttl\n"
		slowLink   = "{when: {at: 0}, delay: {from: [c1], to: [n1], by: 0.01ttl}}"
	)
	for _, c := range []struct{ blind, workload, faults, want string }{
		{"release", longWork, "", "release"},
		{"release", longWork, inHold + "pause: {client: c1}, for: 1.6ttl}", "release"},
		{"release", longWork, slowLink, "acquire/release"}, // the acquire may have left a request behind
		{"renew", lateExtend, "", "renew"},
		{"acquire", shortWork, "", "acquire"},
		{"acquire release", shortWork, "", "acquire release"},
	} {
		run, _ := simulateOn(t, blindIn(c.blind), "blind", c.workload, c.faults)
		var got, lines []string
		for _, cause := range judge.CausesByStep(run) {
			if cause.Kind == checker.ForeignDelete && len(cause.Found.Schedule) > 0 {
				got, lines = append(got, strings.Join(cause.Found.Steps, "/")), append(lines, cause.Line())
			}
		}
		slices.Sort(got)
		if strings.Join(got, " ") != c.want || slices.Contains(lines, "") {
			t.Errorf("blind in %s, with the faults %q: findings at %q, lines %q", c.blind, c.faults, got, lines)
		}
	}
}

// abandonedLock is a blind lock whose c2 never answers in time, as an adapter that cannot stop waiting. Its second call
// finds the release of the grant that the first one has got meanwhile.
type abandonedLock struct {
	*blindLock
	calls int
}

func (l *abandonedLock) Acquire(ctx context.Context) (impl.Lease, error) {
	if l.env.Client != "c2" {
		return l.blindLock.Acquire(ctx)
	}
	time.Sleep(l.env.TTL / 20)
	l.calls++
	if l.calls == 2 {
		_ = blindLease{l.blindLock, ""}.remove("release") // nobody waits for its result
	}
	return nil, impl.ErrUnknownOutcome.With("acquire", "", l.env.Name, impl.ErrUnanswered)
}

func TestTheReleaseOfALateGrantIsNotTakenForAnAcquire(t *testing.T) {
	executor := runs.Of(impl.Spec{Name: "late", SilentRelease: true, New: func(env impl.Env) (impl.Lock, error) {
		return &abandonedLock{blindLock: &blindLock{redis.NewClient(env.Nodes[0].Options()), env, "release"}}, nil
	}})
	run, _ := simulateOn(t, executor, "late", "clients: 3\nworkload: {hold: 0.8ttl}\nlength: 1ttl\n", "")
	if steps := firstOf(t, run.Checks, checks.Ownership).Steps; !slices.Contains(steps, "release") {
		t.Errorf("the delete is at %q", steps)
	}
}

func TestADeleteAfterAFailedRenewalIsNoDelayedOne(t *testing.T) {
	const (
		workload = "workload: {hold: 0.45ttl, extend: 0.15ttl}\nlength: 0.6ttl\n"
		pause    = "{when: {op: acquire, type: ok, client: c1, nth: 1}, pause: {client: c1}, for: 0.5ttl}"
	)
	run, _ := simulate(t, "failed-extend-deletes", workload, pause)
	v := firstOf(t, run.Checks, checks.Ownership)
	wasDelayed := strings.HasPrefix(v.FormerTitle, "a delayed delete")
	if !wasDelayed || !strings.HasPrefix(v.Title, "extend deletes") || !slices.Equal(v.Steps, []string{"renew"}) {
		t.Errorf("got %q, formerly %q, at %q", v.Title, v.FormerTitle, v.Steps)
	}
}

func TestClientsThatRefuseThemselvesAreShutOut(t *testing.T) {
	shutOut := checks.Describe(checks.Liveness, checker.ShutOut).Title
	for _, c := range []struct {
		lock, faults string
		want         bool
	}{{"local-hold-stays", "", true}, {"waiters-prolong", inHold + "crash: {client: c1}}", false}} {
		run, _ := simulate(t, c.lock, "workload: {hold: 1.5ttl}\nlength: 5ttl\n", c.faults)
		v := firstOf(t, run.Checks, checks.Liveness)
		if v.Kind != checker.NoGrant || (v.Title == shutOut) != c.want {
			t.Errorf("%s: %s has the title %q", c.lock, v.Kind, v.Title)
		}
	}
}
