package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

const (
	// roundTrip is the virtual time of every exchange. Replies arrive at slot nanoseconds past a
	// microsecond, which is not when anything else happens.
	roundTrip, slot = 600 * time.Microsecond, 950
	// replyTimeout is the real time that a server may take.
	replyTimeout = 30 * time.Second
	// assumeBlocked is the real time after which a silent query is taken to wait for a lock,
	// where no monitor can tell.
	assumeBlocked = 300 * time.Millisecond
)

// Network connects runs to real servers, one run at a time.
type Network struct {
	servers []Server
	// outside carries work to a goroutine that is in no simulation, and done its completion.
	outside chan func()
	done    chan struct{}
	monitor Monitor
	ctx     context.Context

	mu       sync.Mutex
	conns    []*conn
	queue    []*conn   // those whose request has not been sent yet, oldest first
	last     time.Time // of the latest delivery
	blocked  bool
	guessed  error
	failure  error
	fallback map[string]error // by address: why the monitor does not work
}

// NewNetwork returns a network that lasts until ctx is canceled. It must be called outside a simulation.
func NewNetwork(ctx context.Context, servers []Server, monitor Monitor) *Network {
	n := &Network{servers: servers, monitor: monitor, ctx: ctx, outside: make(chan func()), done: make(chan struct{}), fallback: map[string]error{}}
	go func() { // lives as long as the process: a run may still need it to end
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

// Dial connects to the named server that has an address. The protocol is empty if there is none.
func (n *Network) Dial(address string) (_ net.Conn, protocol string, err error) {
	i := slices.IndexFunc(n.servers, func(s Server) bool { return s.Is(address) })
	if i < 0 {
		return nil, "", nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	c := &conn{network: n, server: n.servers[i], framer: newFramer(n.servers[i].Protocol), arrived: make(chan struct{}, 1)}
	if n.inRealTime(func() { c.fd, err = dial(c.server.Address) }); err != nil {
		n.failure = cmp.Or(n.failure, fmt.Errorf("connect to the server that --real names: %w", err))
		return nil, c.server.Protocol, err
	}
	n.conns = append(n.conns, c)
	n.settle()
	return c, c.server.Protocol, nil
}

// dial returns a blocking descriptor, which the Go runtime's poller knows nothing of.
func dial(address string) (fd int, err error) {
	c, err := net.DialTimeout("tcp", address, 10*time.Second)
	if err != nil {
		return -1, err
	}
	defer c.Close()
	raw, err := c.(*net.TCPConn).SyscallConn()
	if err != nil {
		return -1, err
	}
	if failed := raw.Control(func(own uintptr) { fd, err = unix.FcntlInt(own, unix.F_DUPFD_CLOEXEC, 0) }); failed != nil || err != nil {
		return -1, errors.Join(failed, err)
	}
	return fd, unix.SetNonblock(fd, false)
}

// Finish ends a run. It reports whether a request waited for a database lock, whether that was
// only assumed and why, and whether a server failed.
func (n *Network) Finish() (blocked bool, assumed, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range n.conns {
		_ = unix.Close(c.fd)
	}
	blocked, assumed, err = n.blocked, n.guessed, n.failure
	n.conns, n.queue, n.last, n.blocked, n.guessed, n.failure = nil, nil, time.Time{}, false, nil, nil
	return blocked, assumed, err
}

// settle waits until every connection is idle or blocked. Each reply may unblock others.
func (n *Network) settle() {
	for again := true; again; {
		again = false
		for _, c := range slices.Clone(n.conns) {
			if c.busy() && n.failure == nil && c.await() {
				again = true
			}
		}
		again = again || n.dequeueNext()
	}
}

// waitsForLock reports whether a request that has been silent for some time is blocked.
func (n *Network) waitsForLock(c *conn, silent time.Duration) (waiting bool) {
	state, s := c.framer.status(), c.server
	c.blockers = nil
	if state.session == 0 || !slices.ContainsFunc(n.conns, func(o *conn) bool { return o != c && o.server == s }) {
		return false
	}
	s.User, s.Database = cmp.Or(s.User, state.user), cmp.Or(s.Database, state.database)
	err := n.fallback[s.Address]
	if n.monitor == nil {
		err = errors.New("this build has no database clients")
	} else if err == nil {
		n.inRealTime(func() { waiting, c.blockers, err = n.monitor(s, state.session) })
	}
	if err != nil {
		if n.fallback[s.Address], waiting = err, silent >= assumeBlocked; waiting {
			n.guessed = err
		}
	}
	n.blocked = n.blocked || waiting
	return waiting
}

// conn is one connection. Its fields are guarded by the network's lock.
type conn struct {
	net.Conn // nil: only programs use a conn, and they need no addresses or deadlines
	network  *Network
	server   Server
	fd       int
	framer   framer

	request  []byte   // the latest
	blockers []uint32 // the sessions that it may be waiting for

	reply, inbox        []byte // incomplete, and delivered
	arrived             chan struct{}
	closed, ended, over bool // by the client, by the server, and as far as the client knows
}

func (c *conn) busy() bool { return !c.ended && (c.closed || c.framer.status().expecting) }

// await reads until the reply is complete, and reports false if the request is blocked instead.
// After the client has closed the connection it waits for the server to release its locks.
func (c *conn) await() bool {
	n, buffer := c.network, make([]byte, 32<<10)
	for silent := time.Duration(0); c.busy(); {
		wait := min(time.Millisecond+silent/2, 50*time.Millisecond)
		ready, _ := unix.Poll([]unix.PollFd{{Fd: int32(c.fd), Events: unix.POLLIN}}, int(wait.Milliseconds())) // if interrupted, try again
		if ready > 0 {
			c.receive(buffer)
			continue
		}
		if silent += wait; n.waitsForLock(c, silent) {
			return false
		}
		if silent > replyTimeout || n.ctx.Err() != nil {
			n.failure = fmt.Errorf("%s has not replied within %v of real time", c.server.Address, silent.Round(time.Second))
			c.ended = true
		}
	}
	if c.ended = c.ended || c.framer.status().closing; c.ended {
		_ = unix.Close(c.fd)
		n.conns = slices.DeleteFunc(n.conns, func(o *conn) bool { return o == c })
	}
	c.deliver(c.reply, false)
	if c.reply = nil; c.ended {
		c.deliver(nil, true)
	}
	return true
}

func (c *conn) receive(buffer []byte) {
	size, err := unix.Read(c.fd, buffer)
	if size <= 0 {
		c.ended = !errors.Is(err, unix.EINTR)
		return
	}
	toClient, toServer := c.framer.reply(buffer[:size])
	if c.reply = append(c.reply, toClient...); !c.closed {
		c.send(toServer)
	}
}

func (c *conn) send(b []byte) {
	for len(b) > 0 {
		size, err := unix.SendmsgN(c.fd, b, nil, nil, unix.MSG_NOSIGNAL)
		if err != nil && !errors.Is(err, unix.EINTR) {
			return // the next read shows it
		}
		b = b[max(size, 0):]
	}
}

// deliver schedules bytes, or the end of the connection, for an instant of their own.
func (c *conn) deliver(b []byte, end bool) {
	n := c.network
	if c.closed || len(b) == 0 && !end {
		return
	}
	at := time.Now().Add(roundTrip).Truncate(time.Microsecond).Add(slot)
	if !at.After(n.last) {
		at = n.last.Add(time.Microsecond)
	}
	n.last = at
	time.AfterFunc(time.Until(at), func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		c.inbox, c.over = append(c.inbox, b...), c.over || end
		c.notify()
	})
}

func (c *conn) notify() {
	select {
	case c.arrived <- struct{}{}:
	default:
	}
}

func (c *conn) Write(b []byte) (int, error) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if c.closed || c.ended {
		return 0, syscall.EPIPE
	}
	n := c.network
	if c.loginTimedOut() {
		n.failure = cmp.Or(n.failure, fmt.Errorf("%s closed a connection before the login, while virtual time waited for other workers; "+
			"raise the server's limit: SET GLOBAL connect_timeout = 600", c.server.Address))
	}
	for isCancellation(c.server.Protocol, b) && len(n.queue) > 0 {
		n.queue[0].dequeue()
	}
	c.dequeue()
	if c.request = slices.Clone(b); !c.busy() && n.mustQueue(c) {
		n.queue = append(n.queue, c)
		return len(b), nil
	}
	c.submit()
	n.settle()
	return len(b), nil
}

// loginTimedOut reports whether a MySQL server has given up on a client that is about to log in.
// Its limit runs in real time. After the greeting it sends nothing else unasked.
func (c *conn) loginTimedOut() bool {
	if c.server.Protocol != wire.MySQL || c.request != nil || c.busy() {
		return false
	}
	_, _, err := unix.Recvfrom(c.fd, make([]byte, 1), unix.MSG_PEEK|unix.MSG_DONTWAIT)
	return !errors.Is(err, unix.EAGAIN)
}

// submit sends the latest request, and waits until it is answered or blocked.
func (c *conn) submit() {
	if reply := c.framer.request(c.request); reply != nil {
		c.deliver(reply, false)
		return
	}
	if c.send(c.request); c.busy() {
		c.await()
	}
}

func (c *conn) Read(b []byte) (int, error) {
	for {
		c.network.mu.Lock()
		size, over := copy(b, c.inbox), c.over || c.closed
		c.inbox = c.inbox[size:]
		c.network.mu.Unlock()
		if size > 0 {
			return size, nil
		}
		if over {
			return 0, io.EOF
		}
		<-c.arrived
	}
}

func (c *conn) Close() error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if c.closed {
		return nil
	}
	c.dequeue() // a server runs the query of a client that has gone
	c.closed = true
	if c.notify(); c.ended {
		return nil
	}
	_ = unix.Shutdown(c.fd, unix.SHUT_WR) // it fails if the server has reset the connection
	c.await()
	c.network.settle()
	return nil
}
