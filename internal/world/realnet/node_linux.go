package realnet

import (
	"cmp"
	"context"
	"io"
	"net"
	"time"

	"github.com/holdfast-io/holdfast/internal/world/database"
	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// Node is a managed PostgreSQL server for one run of a world that has its own links, and that injects faults into the
// server. Only [NewNode] and [Node.Close] are called outside the simulation.
type Node struct{ network *Network }

// Receiver takes what the server sends on a connection, and then the connection's end. It must not call the node.
type Receiver func(reply []byte, isEnd bool)

// NewNode returns a node that has not started. Canceling ctx ends every wait for the server.
func NewNode(ctx context.Context, server *database.Server) Node {
	n := NewNetwork(ctx, new(Clock), nil)
	n.Manage(server)
	return Node{n}
}

// do calls f with the network's lock held, and returns the first failure of the run.
func (d Node) do(f func(n *Network)) error {
	n := d.network
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed { // the simulation was abandoned, and the server may belong to the next one
		return net.ErrClosed
	}
	f(n)
	return cmp.Or(n.managed.server.Err(), n.failure, n.managed.server.Obstacle())
}

// mustInRealTime calls f outside the simulation, and fails the run if f fails.
func (n *Network) mustInRealTime(f func(context.Context) error) {
	n.inRealTime(func() { n.failure = cmp.Or(n.failure, f(n.ctx)) })
}

// Start starts the server with the data of its template.
func (d Node) Start() error {
	now := time.Now()
	return d.do(func(n *Network) {
		n.mustInRealTime(func(context.Context) error { return n.resetManaged(now) })
	})
}

// Connect returns a new connection. A write takes no virtual time, and returns when every session has done all it can.
func (d Node) Connect(receive Receiver) (io.WriteCloser, error) {
	s := framing.Server{Protocol: string(database.Postgres), Address: "PostgreSQL", Managed: true}
	protocol := func() Protocol { return Protocol{Framer: &framing.Postgres{Server: s}, CanGrantTLS: true} }
	c, err := d.network.Open(s, protocol, receive)
	if err != nil {
		return nil, err
	}
	return c, nil
}

// Err returns why the run cannot go on, or nil.
func (d Node) Err() error { return d.do(func(*Network) {}) }

// Stall keeps the server's timers from firing. The caller must keep the requests back.
func (d Node) Stall() error {
	return d.do(func(n *Network) { n.managed.isStalled = true })
}

// Unstall fires the timers that have become due, before any request: a process that continues handles its signals
// first.
func (d Node) Unstall() error {
	return d.do(func(n *Network) {
		n.managed.isStalled = false
		for n.failure == nil && n.expireFirst() {
		}
		n.settle()
	})
}

// Kill crashes the server. Its connections end without a word to their receivers.
func (d Node) Kill() error {
	return d.do(func(n *Network) {
		n.setManagedClock()
		n.mustInRealTime(n.managed.server.Crash)
		n.managed.isStalled = false
		n.disconnect()
		n.scheduleTimer()
	})
}

// Restart starts a server that was killed, with all that it had committed.
func (d Node) Restart() error {
	return d.do(func(n *Network) {
		n.setManagedClock()
		n.mustInRealTime(n.managed.server.Recover)
	})
}

// skew is how far a wall clock is ahead of virtual time. The zero value is a true clock.
type skew struct {
	since time.Time
	ahead time.Duration // at that time
	drift float64       // the clock's rate less 1
}

func (s skew) at(now time.Time) time.Duration {
	return s.ahead + time.Duration(s.drift*float64(now.Sub(s.since)))
}

func (d Node) changeClock(change func(*skew)) error {
	return d.do(func(n *Network) {
		s, now := &n.managed.skew, time.Now()
		s.ahead, s.since = s.at(now), now
		change(s)
	})
}

// JumpClock moves the server's wall clock.
func (d Node) JumpClock(by time.Duration) error {
	return d.changeClock(func(s *skew) { s.ahead += by })
}

// RateClock makes the server's wall clock run at a multiple of virtual time.
func (d Node) RateClock(rate float64) error {
	return d.changeClock(func(s *skew) { s.drift = rate - 1 })
}

// ResetClock makes the server's wall clock show virtual time again.
func (d Node) ResetClock() error { return d.changeClock(func(s *skew) { *s = skew{} }) }

// Disconnect ends all connections at once, so that nothing happens any more in the simulation.
func (d Node) Disconnect() error {
	return d.do(func(n *Network) {
		n.disconnect()
		n.scheduleTimer()
	})
}

// Close stops the server. The node leaves it alone from then on, even if its simulation is still running.
func (d Node) Close() {
	d.network.Close()
	d.network.managed.server.Stop()
}
