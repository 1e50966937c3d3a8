package simservers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/redis/hashfields"
	"github.com/holdfast-io/holdfast/internal/world/redis/redisadmin"
)

func (w *World) node(name string) (*node, error) {
	if s := w.net.server(name); s != nil {
		return w.nodes[s.index], nil
	}
	return nil, fmt.Errorf("there is no node %q", name)
}

// onNode calls f with the lock held.
func (w *World) onNode(name string, f func(*node) error) error {
	return w.try(func() error {
		n, err := w.node(name)
		if err != nil {
			return err
		}
		if err := f(n); err != nil {
			return fmt.Errorf("node %s: %w", name, err)
		}
		return nil
	})
}

// Kill implements [cluster.Servers].
func (w *World) Kill(_ context.Context, name string) error {
	return w.onNode(name, func(n *node) error {
		if n.process == nil {
			return cluster.Impossible("it is already down")
		}
		if w.cfg.Fsync {
			n.sync()
		}
		n.kill()
		// First, so that a reply which the fault's trigger has held back is lost.
		w.effects = append([]func(){func() { w.ResetServer(name) }}, w.effects...)
		return nil
	})
}

// Restart implements [cluster.Servers].
func (w *World) Restart(_ context.Context, name string, data cluster.Data) error {
	return w.onNode(name, func(n *node) error {
		if n.process != nil {
			return errors.New("it is running")
		}
		if err := n.loseData(data); err != nil {
			return err
		}
		n.synced, n.mustRejoin = false, false
		if w.cfg.Ensemble != nil {
			// An old etcd seeds its election timeouts with the time of day. Members that read the same
			// nanosecond would split every vote, which real ones never do.
			n.clock.ahead += int64(n.index)
			return w.template.startMember(n.server, w.net.newSeed())
		}
		var primary *server
		if w.cfg.Topology == cluster.Replicated {
			primary = w.primary.server
		}
		return n.start(w.template.arguments(n.server, primary), w.net.newSeed())
	})
}

// Stall implements [cluster.Servers].
func (w *World) Stall(_ context.Context, name string) error {
	return w.onNode(name, func(n *node) error {
		if !n.responds() {
			return cluster.Impossible("it is already down or stalled")
		}
		n.stalled = true
		w.watchTilt(n)
		return nil
	})
}

// Unstall implements [cluster.Servers]. The server finds the traffic of other servers in its first
// turn, and then the requests of clients in the order of their arrival.
func (w *World) Unstall(_ context.Context, name string) error {
	var resumed *node
	err := w.onNode(name, func(n *node) error {
		resumed, n.stalled = n, false
		n.run()
		return errors.Join(n.configureErrors(), n.rejoinIfDue())
	})
	for more := resumed != nil; more; {
		w.do(func() {
			if more = resumed.responds() && len(resumed.backlog) > 0; more {
				next := resumed.backlog[0]
				resumed.backlog = resumed.backlog[1:]
				next()
			}
		})
	}
	return err
}

// writable calls f while the node accepts writes even if it is a replica, and reports the keys
// that it has removed as lost.
func (n *node) writable(f func() error) error {
	if n.stream == nil {
		return errors.New("a sentinel has no data")
	}
	monitor := n.monitor
	n.monitor = nil
	err := n.configure("replica-read-only", "no")
	if err == nil {
		err = errors.Join(f(), n.configure("replica-read-only", "yes"))
	}
	n.monitor = monitor
	if monitor != nil {
		monitor.received = nil
	}
	n.stale = true
	n.refresh()
	return err
}

// Flush implements [cluster.Servers].
func (w *World) Flush(ctx context.Context, name string, scriptsOnly bool) error {
	return w.onNode(name, func(n *node) error {
		if !n.responds() {
			return errUnresponsive
		}
		if scriptsOnly {
			return redisadmin.Refused(n.Do(ctx, "SCRIPT", "FLUSH").Err())
		}
		return redisadmin.Refused(n.writable(func() error { return n.Do(ctx, "FLUSHALL").Err() }))
	})
}

// Evict implements [cluster.Evicter].
func (w *World) Evict(ctx context.Context, name, key string) (found bool, err error) {
	key, _, _ = hashfields.Cut(key) // a server evicts whole keys
	err = w.onNode(name, func(n *node) error {
		if n.replica && w.cfg.Topology == cluster.RedisCluster { // it would redirect the DEL
			return nil
		}
		return redisadmin.Refused(n.writable(func() (err error) {
			found, err = redisadmin.Delete(ctx, n.server, key)
			return err
		}))
	})
	return found, err
}

func (w *World) changeClock(name string, change func(c *clock)) error {
	return w.onNode(name, func(n *node) error {
		n.clock.ahead, n.clock.since = n.clock.offset(w.net.now), w.net.now
		change(&n.clock)
		w.watchTilt(n)
		return nil
	})
}

// JumpClock implements [cluster.Clocks].
func (w *World) JumpClock(_ context.Context, name string, by time.Duration) error {
	return w.changeClock(name, func(c *clock) { c.ahead += int64(by) })
}

// RateClock implements [cluster.Clocks].
func (w *World) RateClock(_ context.Context, name string, rate float64) error {
	if !(rate > 0) { // including NaN
		return fmt.Errorf("clock of %s: the rate must be positive, got %g", name, rate)
	}
	return w.changeClock(name, func(c *clock) { c.drift = rate - 1 })
}

// ResetClock implements [cluster.Clocks].
func (w *World) ResetClock(_ context.Context, name string) error {
	return w.changeClock(name, func(c *clock) { *c = clock{} })
}

// onLink calls f with the lock held if a link is between two servers, and reports whether it is.
func (w *World) onLink(l cluster.Link, f func(from, to *server, state *link)) bool {
	from, to := w.net.server(l.From), w.net.server(l.To)
	if from == nil || to == nil {
		return false
	}
	w.do(func() { f(from, to, &w.net.links[from.index][to.index]) })
	return true
}

// Cut implements [cluster.Linker].
func (w *World) Cut(ctx context.Context, l cluster.Link, mode cluster.CutMode) error {
	if w.onLink(l, func(from, to *server, state *link) {
		state.cut = mode
		if mode == cluster.Reset {
			w.net.reset(func(end *socket) bool {
				return end.server == from && end.peer.server == to || end.server == to && end.peer.server == from
			})
		}
	}) {
		return nil
	}
	return w.clients.Cut(ctx, l, mode)
}

// Mend implements [cluster.Linker].
func (w *World) Mend(ctx context.Context, l cluster.Link) error {
	if w.onLink(l, func(_, _ *server, state *link) {
		state.cut = ""
		w.net.healed()
	}) {
		return nil
	}
	return w.clients.Mend(ctx, l)
}

// Delay implements [cluster.Linker].
func (w *World) Delay(ctx context.Context, l cluster.Link, by time.Duration) error {
	if by >= 0 && w.onLink(l, func(_, _ *server, state *link) { state.delay = int64(by) }) {
		return nil
	}
	return w.clients.Delay(ctx, l, by)
}

// Disconnect implements [cluster.Disconnector].
func (w *World) Disconnect(_ context.Context, name string) error {
	return w.setDisconnected(name, true)
}

// Reconnect implements [cluster.Disconnector].
func (w *World) Reconnect(_ context.Context, name string) error {
	return w.setDisconnected(name, false)
}

func (w *World) setDisconnected(name string, off bool) error {
	return w.onNode(name, func(n *node) error {
		if n.disconnected == off {
			if off {
				return cluster.Impossible("it is already disconnected")
			}
			return nil
		}
		n.disconnected = off
		w.net.healed()
		w.effects = append([]func(){func() { w.SetDisconnected(name, off) }}, w.effects...)
		return nil
	})
}
