package harness

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// clockReader records how far its wall clock is ahead at each acquire.
type clockReader struct {
	impl.Lock
	env   impl.Env
	ahead *[]time.Duration
}

func (l clockReader) Acquire(ctx context.Context) (impl.Lease, error) {
	*l.ahead = append(*l.ahead, time.Until(l.env.WallClock()).Round(100*time.Millisecond))
	return l.Lock.Acquire(ctx)
}

func TestClientClockRate(t *testing.T) {
	var ahead []time.Duration
	lock := entry(t, "basic")
	build := lock.New
	lock.New = func(env impl.Env) (impl.Lock, error) {
		inner, err := build(env)
		return clockReader{Lock: inner, env: env, ahead: &ahead}, err
	}
	simulate(t, `name: x
about: A test.
clients: 1
workload: {hold: 2s, think: 1ms, clients: {c1: {rounds: 5}}}
nemesis:
  - {when: {at: 0}, client-clock: {client: c1, rate: 0.5}, for: 5s}
  - {when: {at: 3s}, client-clock: {client: c1, rate: 1.1}, for: 4s}
`, lock)
	const tenth = 100 * time.Millisecond
	if want := []time.Duration{0, -10 * tenth, -19 * tenth, 3 * tenth, 0}; !slices.Equal(ahead, want) {
		t.Errorf("every 2s, the clock is ahead by %v, want %v", ahead, want)
	}
}
