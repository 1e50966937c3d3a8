package sim

import (
	"context"
	"sync"
	"time"
)

// wallClock is a client's time of day: the bubble's, and all its jumps. A jump counts from the
// instant after it, or the scheduler would decide whether a look in the same instant sees it.
type wallClock struct {
	mu            sync.Mutex
	jumped        time.Time
	before, ahead time.Duration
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
		return now.Add(c.ahead)
	}
	return now.Add(c.before)
}

// JumpClientClock implements [cluster.ClientClocks].
func (w *World) JumpClientClock(_ context.Context, name string, by time.Duration) error {
	c, err := w.client(name)
	if err == nil {
		c.clock.jump(by)
	}
	return err
}

// WallClock gives the time of day of a client.
func (w *World) WallClock(name string) func() time.Time { return w.clients[name].clock.read }
