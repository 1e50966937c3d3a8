package sim

import (
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// conn is a client's connection to a node or to the protected resource. It holds the state of both
// directions and of the server's end.
type conn struct {
	w      *World
	client *client
	up     *link // requests
	down   *link // replies
	sess   session
	number int // among the client's connections to this host
	rng    *rand.Rand
	// timer wakes the Read that waits: when the next reply arrives, at its deadline,
	// or at once. There is one Read at a time.
	timer *time.Timer

	// Guarded by the world's lock.
	place            *poolUse // until the client closes it
	lastUp, lastDown int64
	outbox           []*queued // what the client did during a pause, in order
	sent             [2]string // the latest requests
	cutsUp, cutsDown int       // the links' cut counts when it was opened
	lostBytes        bool      // bytes were lost; only a reset can follow
	// reading: a Read is in progress. duplex: a Write has overlapped with a Read.
	reading, duplex atomic.Bool
	dead            bool // the server's end is gone
	finished        bool // the node has closed its end and reads no more
	ending          bool // a reset is on its way to the client
	inFlight        []arrival
	buf             []byte
	err             error // returned once buf is drained
	closed          bool
	deadline        time.Time
	waits           bool // a Read is blocked
}

// session is the server's end of a connection.
type session struct {
	node     *node // nil for the resource
	boot     int64 // the node's [node.boots] when the connection was opened
	redis    *nodeSession
	resource *resourceSession
	peer     *Peer // for a server of a backend
}

type addr string

func (addr) Network() string  { return "sim" }
func (a addr) String() string { return string(a) }

// LocalAddr implements [net.Conn].
func (c *conn) LocalAddr() net.Addr { return addr(c.up.id.From) }

// RemoteAddr implements [net.Conn].
func (c *conn) RemoteAddr() net.Addr {
	if c.sess.peer != nil {
		return addr(c.sess.peer.addr) // go-redis compares it with the address of a new primary
	}
	return addr(c.up.id.To)
}

func (c *conn) fail(op string, err error) error {
	return &net.OpError{Op: op, Net: "sim", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
}

// open creates a connection. It returns neither a connection nor an error if the link drops packets, and
// an error if the other side refuses.
func (w *World) open(cl *client, target string) (*conn, time.Duration, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed || cl.dead {
		return nil, 0, net.ErrClosed
	}
	host := target
	if target == cluster.Primary {
		host = w.primary.name
	}
	up, ok := w.links[cluster.Link{From: cl.name, To: host}]
	if !ok {
		return nil, 0, fmt.Errorf("no such host %q", target)
	}
	down := w.links[up.id.Back()]
	switch {
	case up.cut == cluster.Reset || down.cut == cluster.Reset:
		return nil, 0, syscall.ECONNREFUSED
	case up.cut == cluster.Drop || down.cut == cluster.Drop:
		return nil, 0, nil
	}
	cl.dials[host]++
	c := &conn{
		w: w, client: cl, up: up, down: down, timer: time.NewTimer(forever),
		number: cl.dials[host], rng: w.stream(cl.name, host, cl.dials[host]),
		cutsUp: up.cuts, cutsDown: down.cuts,
	}
	if host == cluster.Resource {
		c.sess.resource = w.newResourceSession(cl.name)
	} else if w.cfg.Backend != nil {
		c.sess.peer = &Peer{conn: c, addr: w.addrs[host]}
		if c.sess.peer.handler = w.cfg.Backend.Accept(host, c.sess.peer); c.sess.peer.handler == nil {
			return nil, 0, syscall.ECONNREFUSED
		}
	} else {
		c.sess.node = w.byName[host]
		if c.sess.node.down.Load() {
			return nil, 0, syscall.ECONNREFUSED
		}
		c.sess.boot = c.sess.node.boots.Load()
		c.sess.redis = c.sess.node.newSession(cl.name)
		c.sess.redis.send, c.sess.redis.closed = c.send, c.isClosed
	}
	now := time.Now()
	there := up.arrival(now, c.rng, 0)
	up.arrived(there)
	back := down.arrival(now, c.rng, there)
	w.afterLocked(back, func() { w.mu.Lock(); down.arrived(back); w.mu.Unlock() })
	w.conns = append(w.conns, c)
	return c, time.Duration(back-now.UnixNano()) + 1, nil
}

// writeLocked schedules the delivery of a chunk.
func (c *conn) writeLocked(b []byte, by []uintptr) error {
	c.catchUp()
	switch {
	case c.closed:
		return c.fail("write", net.ErrClosed)
	case c.err != nil:
		return c.fail("write", c.err)
	case c.up.cut != "" || c.lostBytes:
		c.lostBytes = true
		return nil
	}
	if c.w.cfg.OnSend != nil && c.up.id.To != cluster.Resource {
		c.w.cfg.OnSend(c.up.id.From)
	}
	at := c.up.arrival(time.Now(), c.rng, c.lastUp)
	c.lastUp = at
	c.w.network.add(delivery{at: at, on: c, chunk: c.text(b), by: by})
	return nil
}

// text converts a request to a string. It caches the last two, because a client that polls for a lock
// repeats the same one or two requests.
func (c *conn) text(b []byte) string {
	for _, s := range c.sent {
		if s == string(b) {
			return s
		}
	}
	c.sent[0], c.sent[1] = string(b), c.sent[0]
	return c.sent[0]
}

// arriveUp delivers a request to the server's end.
func (c *conn) arriveUp(at int64, chunk string, by []uintptr) {
	w := c.w
	w.mu.Lock()
	c.up.arrived(at)
	lost := c.up.cut != "" || c.up.cuts != c.cutsUp || c.dead || w.closed
	if lost {
		c.lostBytes = true
	}
	w.mu.Unlock()
	if lost {
		return
	}
	if c.sess.peer != nil {
		c.sess.peer.receive(chunk, by)
		return
	}
	if c.sess.node == nil {
		c.serveResource(chunk)
		return
	}
	if c.sess.node.isStalled() { // allocate the closure only when it is needed
		c.sess.node.arrive(func() { c.serve(chunk, by...) })
		return
	}
	c.serve(chunk, by...)
}

func (n *node) isStalled() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.stalled || n.catchingUp
}

// arrive runs f now, or when the stall is over.
func (n *node) arrive(f func()) {
	n.mu.Lock()
	if (n.stalled || n.catchingUp) && !n.down.Load() {
		n.backlog = append(n.backlog, f)
		n.mu.Unlock()
		return
	}
	n.mu.Unlock()
	f()
}

// serve executes requests and sends the replies. The trace is emitted first, so that a fault can fire
// between a command and its reply.
func (c *conn) serve(chunk string, by ...uintptr) {
	n := c.sess.node
	c.w.mu.Lock()
	dead := c.dead || c.finished // a client that closed is still served
	c.w.mu.Unlock()
	// A connection that its client has closed is not reset when the node dies. What is
	// still in flight on it must reach neither the dead node nor the restarted one.
	if dead || n.down.Load() || n.boots.Load() != c.sess.boot {
		return
	}
	f := c.sess.redis.feed(chunk, by...)
	n.queue(outputChunk{to: c.sess.redis, b: f.reply, end: f.end, late: f.late})
	n.queue(f.otherOutput...)
	c.w.emit(f.trace)
	n.drain()
	if f.retryAfter > 0 {
		c.resume(f.retryAfter)
	}
	c.closedMeanwhile()
}

// reply sends bytes to the client, with an extra delay of late. If end is set, the connection is closed
// after them.
func (c *conn) reply(b []byte, end bool, late time.Duration) {
	if len(b) == 0 && !end {
		return
	}
	w := c.w
	w.mu.Lock()
	defer w.mu.Unlock()
	c.catchUp()
	over := c.closed || c.dead || c.finished || c.err != nil
	c.finished = c.finished || end
	if over {
		return
	}
	if c.down.cut != "" || c.lostBytes {
		c.lostBytes = true
		return
	}
	at := c.down.arrival(time.Now().Add(late), c.rng, c.lastDown)
	c.lastDown = at
	c.inFlight = append(c.inFlight, arrival{at, b, end})
	c.notify()
}

func (c *conn) isClosed() bool {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	return c.closed || c.dead || c.finished
}

func (c *conn) shut(err error) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	c.shutLocked(err)
}

func (c *conn) shutLocked(err error) {
	c.closed = true
	if err != nil {
		c.err = err
	}
	c.w.forget(c)
	c.w.hangUp(c)
	c.notify()
}

// forget removes a connection from the world's list.
func (w *World) forget(c *conn) {
	if i := slices.Index(w.conns, c); i >= 0 {
		w.conns = slices.Delete(w.conns, i, i+1)
	}
}

// resetConns resets connections from the server's end. The reset is a packet like any other: it has
// latency and is lost on a cut link, so two clients never see it at the same instant.
func (w *World) resetConns(which func(*conn) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.resetConnsLocked(which)
}

func (w *World) resetConnsLocked(which func(*conn) bool) {
	for _, c := range slices.Clone(w.conns) {
		if which(c) {
			w.resetLocked(c)
		}
	}
}

func (w *World) resetLocked(c *conn) {
	if c.ending {
		return
	}
	c.catchUp()
	c.dead = true
	w.hangUp(c)
	if c.down.cut == cluster.Drop {
		c.lostBytes = true // healing the link resets it
		return
	}
	c.ending = true
	at := c.down.arrival(time.Now(), c.rng, c.lastDown)
	c.lastDown = at
	w.afterLocked(at, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		c.catchUp()
		w.forget(c)
		c.down.arrived(at)
		if c.err == nil {
			c.err = syscall.ECONNRESET
		}
		c.notify()
	})
}
