//go:build !small

package judge_test

import (
	"context"
	"fmt"
	"io"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/catalogue"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// oneFence is a lock whose leases all have the same fencing token.
type oneFence struct{ impl.Lock }

func (l oneFence) Acquire(ctx context.Context) (impl.Lease, error) {
	lease, err := l.Lock.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return oneFenceLease{lease}, nil
}

func (l oneFence) Close() error { return l.Lock.(io.Closer).Close() }

type oneFenceLease struct{ impl.Lease }

func (oneFenceLease) Fence() uint64 { return 1 }

func withOneFence(spec impl.Spec) impl.Spec {
	build := spec.New
	spec.Abilities = []string{impl.AbilityFence}
	spec.New = func(env impl.Env) (impl.Lock, error) {
		lock, err := build(env)
		return oneFence{lock}, err
	}
	return spec
}

// c1 is paused before its write, and c2 acquires the lock in the meantime.
func TestCauseOfALateWrite(t *testing.T) {
	const (
		workload = "length: 3ttl\nfinal: {heal: false}\nworkload: {hold: 0.4ttl, resource: %s, " +
			"clients: {c1: {rounds: 1}, c2: {start: 2.2ttl, rounds: 1}}}\n"
		pause   = "{when: {op: write, type: invoke, client: c1}, pause: {client: c1}, for: 2ttl}"
		restart = ", {when: {at: 1.8ttl}, kill: {node: n1, restart: lose}, for: 0.1ttl}"
	)
	reference, ok := catalogue.Find("reference")
	if !ok {
		t.Fatal("the catalogue has no lock named reference")
	}
	for _, c := range []struct {
		name                        string
		lock                        impl.Spec
		resource, faults, exemption string
	}{
		{"a restart repeats the token", reference, "guarded", pause + restart, "data-loss"},
		{"the resource ignores the repeated token", reference, "plain", pause + restart, "unfenced-write"},
		{"the lock repeats the token by itself", withOneFence(reference), "guarded", pause, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			run, _ := simulateOn(t, runs.Of(c.lock), c.lock.Name, fmt.Sprintf(workload, c.resource), c.faults)
			if v := firstOf(t, run.Checks, checks.Updates); v.Exemption != c.exemption {
				t.Errorf("%s by %q, want %q: %s", v.Severity, v.Exemption, c.exemption, v.Summary)
			}
		})
	}
}
