package sim

import (
	"context"
	"sync"
	"time"
)

// wallClock is a client's wall clock: the bubble's time plus all jumps and drifts. A jump takes effect just after
// its instant; otherwise the scheduler would decide whether a read at the same instant sees it.
type wallClock struct {
	mu            sync.Mutex
	jumped        time.Time
	before, ahead time.Duration
	// drift is the clock's rate minus 1. It was last changed at driftSince, when the clock had gained this much.
	drift      float64
	driftSince time.Time
	gained     time.Duration
}

func (c *wallClock) gainedAt(now time.Time) time.Duration {
	return c.gained + time.Duration(float64(now.Sub(c.driftSince))*c.drift)
}

func (c *wallClock) addDrift(drift float64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	c.gained, c.driftSince = c.gainedAt(now), now
	c.drift += drift
}

func (c *wallClock) jump(by time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now := time.Now(); now.After(c.jumped) {
		c.jumped, c.before = now, c.ahead
	}
	c.ahead += by
}

func (c *wallClock) read() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if now.After(c.jumped) {
		return now.Add(c.ahead + c.gainedAt(now))
	}
	return now.Add(c.before + c.gainedAt(now))
}

// JumpClientClock implements [cluster.ClientClocks].
func (w *World) JumpClientClock(_ context.Context, name string, by time.Duration) error {
	c, err := w.client(name)
	if err == nil {
		c.clock.jump(by)
	}
	return err
}

// DriftClientClock implements [cluster.ClientDrifter].
func (w *World) DriftClientClock(_ context.Context, name string, drift float64) error {
	c, err := w.client(name)
	if err == nil {
		c.clock.addDrift(drift)
	}
	return err
}

// WallClock returns a function that reads a client's wall clock.
func (w *World) WallClock(name string) func() time.Time { return w.clients[name].clock.read }
