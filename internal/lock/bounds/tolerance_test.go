package bounds

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/impl/redlock"
)

// lingering waits for another second after an acquire that a silent node has slowed down.
type lingering struct{ impl.Lock }

func (l lingering) Acquire(ctx context.Context) (impl.Lease, error) {
	began := time.Now()
	lease, err := l.Lock.Acquire(ctx)
	if err == nil && time.Since(began) > 30*time.Millisecond {
		time.Sleep(time.Second)
	}
	return lease, err
}

func TestASilentMinorityDoesNotHideOtherTolerances(t *testing.T) {
	lock := own.Redlock()
	lock.New = func(env impl.Env) (impl.Lock, error) {
		inner, err := redlock.New(env)
		context.AfterFunc(env.Context, func() { _ = inner.(interface{ Close() error }).Close() })
		return lingering{inner}, err
	}
	b := parse(t, "nodes: 3, ttl: 10s, work: 9500ms, clock-step: {by: 1s}")
	all := New(InProcess(lock)).Tolerances(t.Context(), b, TwoHolders)
	steps := slices.DeleteFunc(all, func(o Tolerance) bool { return o.Bound != ClockStep })
	if len(steps) != 2 || !steps[0].IsNone || steps[0].IsMinorityPrompt {
		t.Fatalf("the tolerated steps are %+v", steps)
	}
	if prompt := steps[1]; !prompt.IsMinorityPrompt || prompt.Value < 0.4 || prompt.Value > 0.5 {
		t.Errorf("without a silent node, the tolerated step is %+v", prompt)
	}
}
