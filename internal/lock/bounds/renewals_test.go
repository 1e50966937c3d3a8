package bounds

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/core/wait"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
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
		{"the holder first renews while its write is late", lockNamed(t, "reference"),
			"work: 2s, cut-off: 7s, late-message: 9s"},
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

func TestFaultsAimAtEachRequestOfARenewal(t *testing.T) {
	search := New(InProcess(renewingWith("looks", look, extend)))
	sc, calm, err := search.calm(t.Context(), parse(t, "work: 8s, late-message: 1s"), freeLock)
	if err != nil || len(calm.renewals) != 2 {
		t.Fatalf("%v, %+v", err, calm)
	}
	sc.calm = calm
	var delayed []string
	for _, at := range placementsOf(FaultLateMessage, calm, sc.deployment) {
		if at.point == beforeRenewal || at.point == atRenewal {
			strike := sc.lateMessage(sizedFault{placement: at}).Fault.(nemesis.Strike)
			delayed = append(delayed, string(strike.Deed)+" "+strike.Command)
		}
	}
	want := []string{"delay-request ", "delay-reply GET", "delay-request PEXPIRE", "delay-reply PEXPIRE"}
	if !slices.Equal(delayed, want) {
		t.Errorf("got %q, want %q", delayed, want)
	}
}

func TestALongHoldKeepsFewCommands(t *testing.T) {
	_, calm, err := New(lockNamed(t, "reference")).calm(t.Context(), parse(t, "work: 101s"), freeLock)
	if err != nil {
		t.Fatal(err)
	}
	if kept, all := len(calm.renewals), len(calm.renewedAt); kept != maxRequests || all != 30 {
		t.Errorf("it keeps %d commands and %d moments, want %d and 30", kept, all, maxRequests)
	}
}

func TestTheWorkEndsWhenTheLeaseIsOldest(t *testing.T) {
	at := func(time, step float64) moment { return moment{at: seconds(time), clock: seconds(100 + time + step)} }
	for name, c := range map[string]struct {
		extensions []moment
		want       float64
	}{
		"after a late reply, and not after the pause before the write": {[]moment{at(3, 0), at(8, 0), at(18, 0)}, 8},
		"after a step of the clock":                                    {[]moment{at(4, 0), at(7, 2), at(10, 2)}, 7},
	} {
		vote := command{clock: at(0, 0).clock}
		hold := timeline{hasLease: true, vote: &vote, checked: 12 * time.Second, extensions: c.extensions}
		if got := hold.endOfLongestGap(); got != seconds(c.want) {
			t.Errorf("%s: got %v, want %vs", name, got, c.want)
		}
	}
}

// The lease lasts 10s, and the renewal is due after a third of that.
func TestARenewalThatIsJustInTimeIsNoPass(t *testing.T) {
	for bounds, want := range map[string]Verdict{"pause: 6.665s": Unknown, "pause: 6.64s": NoHarmFound} {
		r := New(lockNamed(t, "watchdog")).Verdict(t.Context(), parse(t, "work: 12s, harm: [two-holders], "+bounds))
		if r.Verdict != want {
			t.Errorf("%s: want %s, got\n%s", bounds, want, r.Text())
		}
	}
}

// renewalStep is one request of a renewal.
type renewalStep func(context.Context, *steppingLock) error

func ping(ctx context.Context, l *steppingLock) error { return l.Ping(ctx).Err() }

func look(ctx context.Context, l *steppingLock) error { return l.Get(ctx, l.env.Name).Err() }

func extend(ctx context.Context, l *steppingLock) error {
	return l.PExpire(ctx, l.env.Name, l.env.TTL).Err()
}

// steppingLock renews a third of the TTL after it has asked for the lock, so a late vote does not delay that, and then
// a third after each renewal has ended.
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
	first := time.Now().Add(l.env.TTL / 3)
	if _, err := l.scriptedLock.Acquire(ctx); err != nil {
		return nil, err
	}
	ctx, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	l.done = make(chan struct{})
	go func() {
		defer close(l.done)
		for next := time.Until(first); wait.For(ctx, next) == nil; next = l.env.TTL / 3 {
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
