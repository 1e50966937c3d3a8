package bounds

import (
	"context"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/impl"
)

// Each lost update needs both faults, and the right request or the right end of the work. The TTL is 10s.
func TestFaultsThatMeetAtARenewal(t *testing.T) {
	for _, c := range []struct {
		name   string
		lock   Lock
		bounds string
	}{
		{"the first request is an EVALSHA that gets NOSCRIPT", lockNamed(t, "reference"),
			"work: 6s, pause: 5s, late-message: 2s"},
		{"the first request is not in the trace", InProcess(renewingWith("pings", ping, extend)),
			"work: 6s, pause: 5s, late-message: 2s"},
		{"the first request only reads", InProcess(renewingWith("looks", look, extend)),
			"work: 6s, pause: 5s, late-message: 2s"},
		{"the pause is longer than the gap after a late reply", InProcess(renewingWith("extends", extend)),
			"work: 12s, pause: 6s, late-message: 2s"},
		{"the holder first renews while its write is late, and pauses", lockNamed(t, "reference"),
			"work: 3s, pause: 6.8s, late-message: 8s"},
		{"or is cut off", lockNamed(t, "reference"), "work: 2s, cut-off: 7s, late-message: 9s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := parse(t, c.bounds+", resource: plain, harm: [lost-update]")
			r := New(c.lock).Verdict(t.Context(), b)
			a := r.Answer(LostUpdate)
			if a.Verdict != Unsafe || len(a.Witness.Faults) != 2 {
				t.Fatalf("want 2 faults, got\n%s", r.Text())
			}
			replay(t, c.lock, b, a)
		})
	}
}

// renewalStep is one request of a renewal.
type renewalStep func(context.Context, *steppingLock) error

func ping(ctx context.Context, l *steppingLock) error { return l.Ping(ctx).Err() }

func look(ctx context.Context, l *steppingLock) error { return l.Get(ctx, l.env.Name).Err() }

func extend(ctx context.Context, l *steppingLock) error {
	return l.PExpire(ctx, l.env.Name, l.env.TTL).Err()
}

// steppingLock waits for a third of the TTL before each renewal, and makes one request after another.
type steppingLock struct {
	*scriptedLock
	steps []renewalStep
	stop  context.CancelFunc
	done  chan struct{}
}

func renewingWith(name string, steps ...renewalStep) impl.Spec {
	const acquire = `return redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) and 1 or 0`
	return impl.Spec{Name: name, New: func(env impl.Env) (impl.Lock, error) {
		inner := &scriptedLock{Client: redis.NewClient(env.Nodes[0].Options()), env: env, scripts: []string{acquire}}
		return &steppingLock{scriptedLock: inner, steps: steps}, nil
	}}
}

func (l *steppingLock) Acquire(ctx context.Context) (impl.Lease, error) {
	if _, err := l.scriptedLock.Acquire(ctx); err != nil {
		return nil, err
	}
	ctx, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	l.done = make(chan struct{})
	go func() {
		defer close(l.done)
		for wait.For(ctx, l.env.TTL/3) == nil {
			for _, step := range l.steps {
				if step(ctx, l) != nil {
					break
				}
			}
		}
	}()
	return l, nil
}

func (l *steppingLock) Release(ctx context.Context) error {
	l.stop()
	<-l.done
	return l.scriptedLock.Release(ctx)
}
