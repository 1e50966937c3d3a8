//go:build !small

package judge_test

import (
	"context"
	"io"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/catalogue"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// noticeOnly is a lock whose leases report their loss, but not their end.
type noticeOnly struct {
	impl.Lock
	io.Closer
}

func (l noticeOnly) Acquire(ctx context.Context) (impl.Lease, error) {
	lease, err := l.Lock.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return struct {
		impl.Lease
		impl.LossNotifier
	}{lease, lease.(impl.LossNotifier)}, nil
}

func TestAHolderThatWaitsForItsWriteCannotNoticeALoss(t *testing.T) {
	const faults = inHold + "cut: {from: [caller], to: [n1]}}, " +
		"{when: {op: write, type: invoke, client: c1}, delay: {from: [c1], to: [resource], by: 0.4ttl}}"
	for _, c := range []struct{ lock, settings, exemption string }{
		{"reference", "workload: {hold: 0.9ttl}\nlength: 2ttl\n", "pending-write"},
		{"flag-never-expires", longWork, ""}, // it writes after its lease, because it was not notified
	} {
		spec, _ := catalogue.Find(c.lock)
		build := spec.New
		spec.Abilities = []string{impl.AbilityLost, impl.AbilityRenews}
		spec.New = func(env impl.Env) (impl.Lock, error) {
			lock, err := build(env)
			if err != nil {
				return nil, err
			}
			return noticeOnly{lock, lock.(io.Closer)}, nil
		}
		run, _ := simulateOn(t, runs.Of(spec), c.lock, c.settings, faults)
		v := firstOf(t, run.Checks, checks.Exclusion)
		if v.Exemption != c.exemption || (v.Severity == checks.Bug) != (c.exemption == "") {
			t.Errorf("%s: %s by %q, want %q: %s", c.lock, v.Severity, v.Exemption, c.exemption, v.Summary)
		}
	}
}
