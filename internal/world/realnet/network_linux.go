package realnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

const (
	// roundTrip is the virtual time of every exchange. Replies arrive at slot nanoseconds past a
	// microsecond, which is not when anything else happens.
	roundTrip, slot = 600 * time.Microsecond, 950
	// dialTimeout and replyTimeout are the real times that a server may take.
	dialTimeout, replyTimeout = 10 * time.Second, 30 * time.Second
	// optionalTimeout is the real time after which an optional reply is taken not to come.
	optionalTimeout = time.Second
	// maxReply is the size of the largest reply.
	maxReply = 256 << 20
	// assumeBlocked is the real time after which a silent query is taken to wait for a lock,
	// where no monitor can tell.
	assumeBlocked = 300 * time.Millisecond
)

// Network connects runs to real servers, one run at a time.
type Network struct {
	// outside carries work to a goroutine that is in no simulation, and done its completion.
	outside chan func()
	done    chan struct{}
	monitor Monitor
	clock   *Clock
	ctx     context.Context

	mu       sync.Mutex
	buffer   [64 << 10]byte
	conns    []*Conn
	queue    []*Conn   // those whose request has not been sent yet, oldest first
	last     time.Time // of the latest delivery
	refusals []refusal
	closed   bool
	blocked  bool
	guessed  error
	failure  error
	fallback map[string]error // by address: why the monitor does not work

	managed managed
}

// Monitor reports whether a session of a database waits for a lock, and for which sessions. It is called outside the
// simulation.
type Monitor func(s framing.Server, session uint32) (waiting bool, blockers []uint32, err error)

// Protocol is what one connection needs to know about its bytes. All fields but Framer are optional.
type Protocol struct {
	Framer framing.Framer
	// IsCancellation reports whether a request asks the server to cancel another session's query.
	IsCancellation func(request []byte) bool
	// LoginTimeout is the advice for a server that speaks first, and hangs up if the login takes long in real time.
	LoginTimeout string
	// CanGrantTLS is true if a client that has been denied TLS could be granted it in another run.
	CanGrantTLS bool
	Filter      Filter
}

// Filter changes what a client writes and reads. It is called with the network's lock held.
type Filter interface {
	// FilterRequest returns what the framer gets for a request. If it reports false, the write fails.
	FilterRequest(b []byte) (_ []byte, ok bool)
	// FilterReply changes a complete reply in place.
	FilterReply(b []byte)
}

// NewNetwork returns a network that lasts until ctx is canceled. It must be called outside a simulation. The clock
// is for the managed server, and the monitor may be nil.
func NewNetwork(ctx context.Context, clock *Clock, monitor Monitor) *Network {
	n := &Network{
		clock: clock, monitor: monitor, ctx: ctx,
		outside: make(chan func()), done: make(chan struct{}), fallback: map[string]error{},
	}
	go func() { // lives until Close: a canceled run may still need it to end
		for work := range n.outside {
			work()
			n.done <- struct{}{}
		}
	}()
	return n
}

func (n *Network) inRealTime(work func()) {
	n.outside <- work
	<-n.done
}

// WithLock calls f with the network's lock held, which also guards the clock, the framers and the filters.
func (n *Network) WithLock(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

// Open returns a new connection to a server. It calls newProtocol with the network's lock held. If receive is not nil,
// it gets the replies at once, in the place of [Conn.Read].
func (n *Network) Open(s framing.Server, newProtocol func() Protocol, receive Receiver) (_ *Conn, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		return nil, net.ErrClosed
	}
	n.noteRedial(s)
	c := &Conn{network: n, server: s, protocol: newProtocol(), receive: receive, arrived: make(chan struct{}, 1)}
	c.framer = c.protocol.Framer
	if c.fd, err = n.connect(c.server); err != nil {
		return nil, err
	}
	n.conns = append(n.conns, c)
	n.settle()
	return c, nil
}

// cannotFollow fails the run because of what a framer cannot follow.
func (n *Network) cannotFollow(s framing.Server, err error) {
	n.failure = cmp.Or(n.failure, fmt.Errorf("the connection to %s cannot be followed: %w", s.Address, err))
}

// connect fails the run if it fails.
func (n *Network) connect(s framing.Server) (fd int, err error) {
	if s.Managed {
		now := time.Now()
		if n.managed.isReset {
			n.setManagedClock() // the timeout of a login begins now
		}
		n.inRealTime(func() { fd, err = n.dialManaged(now) })
		n.failure = cmp.Or(n.failure, err)
		return fd, err
	}
	n.inRealTime(func() {
		if s.UsesTLS {
			fd, err = dialTLS(s.Address)
		} else {
			fd, err = dial("tcp", s.Address)
		}
	})
	if err != nil {
		n.failure = cmp.Or(n.failure, fmt.Errorf("connect to the server that --real names: %w", err))
	}
	return fd, err
}

// dial returns a blocking descriptor, which the Go runtime's poller knows nothing of.
func dial(network, address string) (fd int, err error) {
	c, err := net.DialTimeout(network, address, dialTimeout)
	if err != nil {
		return -1, err
	}
	defer c.Close()
	raw, err := c.(syscall.Conn).SyscallConn()
	if err != nil {
		return -1, err
	}
	if failed := raw.Control(func(own uintptr) { fd, err = unix.FcntlInt(own, unix.F_DUPFD_CLOEXEC, 0) }); failed != nil || err != nil {
		return -1, errors.Join(failed, err)
	}
	return fd, unix.SetNonblock(fd, false)
}

// Finish ends a run. It reports whether a request waited for a database lock, whether that was
// only assumed and why, and whether a server failed. The error is [errors.ErrUnsupported] if an
// exchange could not be followed.
func (n *Network) Finish() (blocked bool, assumed, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.disconnect()
	n.reportRefusals()
	n.finishManaged()
	blocked, assumed, err = n.blocked, n.guessed, n.failure
	n.last, n.blocked, n.guessed, n.failure = time.Time{}, false, nil, nil
	return blocked, assumed, err
}

// Close ends the network, and the connections of a run that has not finished.
func (n *Network) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.disconnect()
	n.closed = true
	close(n.outside)
}

func (n *Network) disconnect() {
	for _, c := range n.conns {
		_ = unix.Close(c.fd)
		c.ended = true
	}
	n.conns, n.queue = nil, nil
}

// settle waits until every connection is idle or blocked. Each reply may unblock others.
func (n *Network) settle() {
	for again := true; again; {
		again = false
		for _, c := range slices.Clone(n.conns) {
			if c.busy() && n.failure == nil && c.resume() {
				again = true
			}
		}
		again = again || n.dequeueNext() || n.endTerminated()
	}
	n.deliverNotifications()
	n.scheduleTimer()
}

// deliverNotifications passes on what the servers have for the sessions that listen.
func (n *Network) deliverNotifications() {
	for _, c := range slices.Clone(n.conns) {
		f, ok := c.framer.(framing.Notifier)
		if ok && !c.busy() && n.failure == nil && f.FetchNotifications(&c.out) {
			c.await()
		}
	}
}

// waitsForLock reports whether a request that has been silent for some time is blocked.
func (n *Network) waitsForLock(c *Conn, silent time.Duration) (waiting bool) {
	state, s := c.framer.Status(), c.server
	c.blockers = nil
	if s.Managed || state.Session == 0 || !slices.ContainsFunc(n.conns, func(o *Conn) bool { return o != c && o.server == s }) {
		return false
	}
	s.User, s.Database = cmp.Or(s.User, state.User), cmp.Or(s.Database, state.Database)
	err := n.fallback[s.Address]
	if n.monitor == nil {
		err = errors.New("this build has no database clients")
	} else if err == nil {
		n.inRealTime(func() { waiting, c.blockers, err = n.monitor(s, state.Session) })
	}
	if err != nil {
		if n.fallback[s.Address], waiting = err, silent >= assumeBlocked; waiting {
			n.guessed = err
		}
	}
	n.blocked = n.blocked || waiting
	return waiting
}
