package simpostgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// onNode calls f with the lock held, and with the server's process, which is nil if it is down.
func (w *world) onNode(name string, f func(*process) error) error {
	if name != nodeName {
		return fmt.Errorf("there is no node %q", name)
	}
	if err := w.do(func() error { return f(w.process.Load()) }); err != nil {
		return fmt.Errorf("node %s: %w", name, err)
	}
	return nil
}

// Kill implements [cluster.Servers].
func (w *world) Kill(_ context.Context, name string) error {
	return w.onNode(name, func(p *process) error {
		if p == nil {
			return cluster.Impossible("it is already down")
		}
		w.process.Store(nil)
		w.ResetServer(name)
		return w.node.Kill()
	})
}

// Restart implements [cluster.Servers]. The recovery takes no virtual time.
func (w *world) Restart(_ context.Context, name string, data cluster.Data) error {
	return w.onNode(name, func(p *process) error {
		switch {
		case p != nil:
			return errors.New("it is running")
		case data != cluster.Keep:
			return fmt.Errorf("restart with data: %s: %w", data, cluster.ErrUnsupported)
		}
		if err := w.node.Restart(); err != nil {
			return err
		}
		w.process.Store(new(process))
		return nil
	})
}

// Stall implements [cluster.Servers].
func (w *world) Stall(_ context.Context, name string) error {
	return w.onNode(name, func(p *process) error {
		if p == nil || p.isStalled {
			return cluster.Impossible("it is already down or stalled")
		}
		p.isStalled = true
		return w.node.Stall()
	})
}

// Unstall implements [cluster.Servers]. Overdue timeouts fire first, and then the backlog runs in order of arrival.
func (w *world) Unstall(_ context.Context, name string) error {
	return w.onNode(name, func(p *process) error {
		if p == nil || !p.isStalled {
			return nil
		}
		backlog := p.backlog
		p.isStalled, p.backlog = false, nil
		err := w.node.Unstall()
		for i := 0; err == nil && i < len(backlog); i++ {
			err = cmp.Or(backlog[i](), w.node.Err())
		}
		return err
	})
}

// JumpClock implements [cluster.Clocks].
func (w *world) JumpClock(_ context.Context, name string, by time.Duration) error {
	return w.onNode(name, func(*process) error { return w.node.JumpClock(by) })
}

// RateClock implements [cluster.Clocks].
func (w *world) RateClock(_ context.Context, name string, rate float64) error {
	if !(rate > 0) { // including NaN
		return fmt.Errorf("clock of %s: the rate must be positive, got %g", name, rate)
	}
	return w.onNode(name, func(*process) error { return w.node.RateClock(rate) })
}

// ResetClock implements [cluster.Clocks].
func (w *world) ResetClock(_ context.Context, name string) error {
	return w.onNode(name, func(*process) error { return w.node.ResetClock() })
}

// Disconnect implements [cluster.Disconnector].
func (w *world) Disconnect(_ context.Context, name string) error {
	return w.onNode(name, func(*process) error {
		switch {
		case w.isDisconnected:
			return cluster.Impossible("it is already disconnected")
		case w.hasTimers.Load():
			return errTimers
		}
		w.isDisconnected = true
		w.SetDisconnected(name, true)
		return nil
	})
}

// Reconnect implements [cluster.Disconnector].
func (w *world) Reconnect(_ context.Context, name string) error {
	return w.onNode(name, func(*process) error {
		if w.isDisconnected {
			w.isDisconnected = false
			w.SetDisconnected(name, false)
		}
		return nil
	})
}
