package realnet

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// Conn is one connection. Its fields are guarded by the network's lock.
type Conn struct {
	net.Conn // nil: its users need no addresses or deadlines
	network  *Network
	server   framing.Server
	fd       int
	protocol Protocol
	framer   framing.Framer

	request  []byte   // the latest
	blockers []uint32 // the sessions that it may be waiting for

	// out has the incomplete reply, and what the server has yet to take.
	out framing.Output
	// The framer gets bytes only while it expects some. What the server has sent before it was
	// its turn waits in early, and so does the end of the connection: when they came is a matter
	// of real time.
	early            []byte
	hungUp, shutDown bool // the server has closed its side, and this one has
	gaveUp           bool // on an optional reply

	// receive, if not nil, gets the replies at once, in the place of Read.
	receive Receiver

	inTransit           []byte // not delivered yet, or never if the client has gone
	inbox               []byte // delivered
	deliveredAt         time.Time
	arrived             chan struct{}
	closed, ended, over bool // by the client, by the server, and as far as the client knows
}

// expecting reports whether the server has more to send. After the client has closed the
// connection that is its end, by which the server has released its locks.
func (c *Conn) expecting() bool {
	state := c.framer.Status()
	return !c.ended && (c.closed || state.Expecting && !(state.Optional && c.gaveUp))
}

func (c *Conn) busy() bool { return c.expecting() || !c.ended && len(c.out.ToServer) > 0 }

// await sends the request and reads until the reply is complete. It reports false if the request
// is blocked instead.
func (c *Conn) await() bool {
	n := c.network
	for silent := time.Duration(0); c.exchange(); {
		c.answerSession()
		if c.isParked() {
			return false
		}
		wait := min(time.Millisecond+silent/2, 50*time.Millisecond)
		if c.poll(wait) {
			continue
		}
		silent += wait
		if n.waitsForLock(c, silent) {
			return false
		}
		c.gaveUp = silent >= optionalTimeout
		if silent > replyTimeout || n.ctx.Err() != nil {
			c.failSilent(silent)
		}
	}
	if n.failure == nil {
		c.awaitRest() // a session may release locks after its last message
	}
	c.ended = c.ended || c.framer.Status().Closing
	if c.ended {
		_ = unix.Close(c.fd)
		n.conns = slices.DeleteFunc(n.conns, func(o *Conn) bool { return o == c })
	}
	c.deliver(c.out.ToClient, false)
	c.out.ToClient = nil
	if c.ended {
		c.deliver(nil, true)
	}
	return true
}

// failSilent fails the run because the server has been silent for too long.
func (c *Conn) failSilent(silent time.Duration) {
	const format = "%s has not replied within %v of real time, or its reply is a stream that does not end"
	c.network.failure = cmp.Or(c.network.failure, fmt.Errorf(format, c.server.Address, silent.Round(time.Second)))
	c.ended = true
}

// exchange does what needs no waiting, and reports whether the connection is still busy.
func (c *Conn) exchange() bool {
	for len(c.early) > 0 && c.expecting() {
		var err error
		c.early, err = c.framer.Reply(c.early, &c.out)
		c.fail(err)
	}
	if len(c.out.ToClient)+len(c.early) > maxReply {
		c.fail(framing.Unsupported(fmt.Sprintf("a reply of more than %d MiB", maxReply>>20)))
	}
	c.send()
	c.ended = c.ended || c.hungUp && c.expecting()
	return c.busy()
}

// fail ends the run because of what a framer cannot follow, unless err is nil.
func (c *Conn) fail(err error) {
	if err != nil {
		c.network.cannotFollow(c.server, err)
		c.ended, c.out = true, framing.Output{}
	}
}

// send sends as much as the socket takes. To wait for room would be a deadlock with a server that
// replies while it reads, or that waits for a lock.
func (c *Conn) send() {
	for len(c.out.ToServer) > 0 {
		size, err := unix.SendmsgN(c.fd, c.out.ToServer, nil, nil, unix.MSG_NOSIGNAL|unix.MSG_DONTWAIT)
		switch {
		case c.hungUp || err != nil && !errors.Is(err, unix.EAGAIN): // the next read shows it
			size = len(c.out.ToServer)
		case err != nil:
			return
		}
		c.out.ToServer = c.out.ToServer[size:]
	}
	c.out.ToServer = nil
	if c.closed && !c.shutDown {
		_ = unix.Shutdown(c.fd, unix.SHUT_WR) // it fails if the server has reset the connection
		c.shutDown = true
	}
}

// poll waits for the socket and reads from it. It reports whether anything happened.
func (c *Conn) poll(wait time.Duration) bool {
	socket := []unix.PollFd{{Fd: int32(c.fd), Events: unix.POLLIN}}
	if len(c.out.ToServer) > 0 {
		socket[0].Events |= unix.POLLOUT
	}
	if ready, err := unix.Poll(socket, int(wait.Milliseconds())); ready == 0 && err == nil {
		return false
	}
	buffer := c.network.buffer[:]
	size, _, err := unix.Recvfrom(c.fd, buffer, unix.MSG_DONTWAIT)
	c.early = append(c.early, buffer[:max(size, 0)]...)
	c.hungUp = size <= 0 && !errors.Is(err, unix.EAGAIN)
	return true
}

// deliver schedules bytes, or the end of the connection, for an instant of their own.
func (c *Conn) deliver(b []byte, end bool) {
	if c.receive != nil {
		c.receive(b, end)
		return
	}
	n := c.network
	c.inTransit = append(c.inTransit, b...)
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
		if f := c.protocol.Filter; f != nil {
			f.FilterReply(b)
		}
		c.inTransit = c.inTransit[len(b):]
		c.inbox, c.over, c.deliveredAt = append(c.inbox, b...), c.over || end, time.Now()
		c.notify()
	})
}

func (c *Conn) notify() {
	select {
	case c.arrived <- struct{}{}:
	default:
	}
}

func (c *Conn) Write(b []byte) (int, error) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if c.closed || c.ended {
		return 0, syscall.EPIPE
	}
	n := c.network
	if c.loginTimedOut() {
		n.failure = cmp.Or(n.failure, fmt.Errorf(
			"%s closed a connection before the login, while virtual time waited for other workers; %s",
			c.server.Address, c.protocol.LoginTimeout))
	}
	request, ok := b, true
	if f := c.protocol.Filter; f != nil {
		request, ok = f.FilterRequest(b)
	}
	if !ok {
		return 0, syscall.EPIPE
	}
	isCancellation := c.protocol.IsCancellation != nil && c.protocol.IsCancellation(b)
	for isCancellation && len(n.queue) > 0 {
		n.queue[0].dequeue()
	}
	c.dequeue()
	c.request = slices.Clone(request)
	if f, ok := c.framer.(framing.Timed); ok {
		f.Arrive(time.Now())
	}
	if !c.busy() && n.mustQueue(c) {
		n.queue = append(n.queue, c)
		return len(b), nil
	}
	c.submit()
	n.settle()
	return len(b), nil
}

// loginTimedOut reports whether a server has given up on a client that is about to log in.
// Its limit runs in real time. After the greeting it sends nothing else unasked.
func (c *Conn) loginTimedOut() bool {
	return !c.server.Managed && c.protocol.LoginTimeout != "" && c.request == nil && !c.busy() && c.spokeUnasked()
}

// spokeUnasked reports whether the server has sent something on an idle connection, or closed it.
func (c *Conn) spokeUnasked() bool {
	_, _, err := unix.Recvfrom(c.fd, make([]byte, 1), unix.MSG_PEEK|unix.MSG_DONTWAIT)
	return len(c.early) > 0 || !errors.Is(err, unix.EAGAIN)
}

// submit sends the latest request, and waits until it is answered or blocked.
func (c *Conn) submit() {
	if c.framer.Status().Replaceable && c.spokeUnasked() {
		c.reconnect()
	}
	c.takeUnasked()
	c.gaveUp = false
	c.fail(c.framer.Request(c.request, &c.out))
	if c.server.Managed {
		c.prepareManaged()
	}
	c.await()
}

// takeUnasked reads what a streaming server has sent since the latest reply, so that it does not pass for the next
// reply.
func (c *Conn) takeUnasked() {
	f, ok := c.framer.(framing.Streamer)
	if !ok || !f.IsStreaming() {
		return
	}
	for more := true; more && !c.hungUp && len(c.early) <= maxReply; {
		more = c.poll(0)
	}
	c.fail(f.Unasked(c.early, &c.out))
	c.early = nil
}

// reconnect replaces a connection that a server has closed because it was idle in real
// time. The client could not notice that, and would lose its request.
func (c *Conn) reconnect() {
	if fd, err := c.network.connect(c.server); err == nil {
		_ = unix.Close(c.fd)
		c.fd, c.early, c.hungUp = fd, nil, false
	}
}

func (c *Conn) Read(b []byte) (int, error) {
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

func (c *Conn) Close() error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if c.closed {
		return nil
	}
	c.dequeue() // a server runs the query of a client that has gone
	c.closed = true
	c.notify()
	if c.ended {
		return nil
	}
	// Nothing else happens at the instant of a delivery, so the client has reacted to that.
	if c.framer.Status().Withheld && time.Now().Equal(c.deliveredAt) {
		c.network.refusals = append(c.network.refusals, refusal{c.server, time.Now(), c.protocol.CanGrantTLS})
	}
	c.takeUnasked()
	if c.server.Managed {
		c.network.setManagedClock()
	}
	c.await()
	c.network.settle()
	return nil
}

// Unread returns the complete replies that the client has not read, including those that have yet to arrive.
func (c *Conn) Unread() []byte {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	return slices.Concat(c.inbox, c.inTransit)
}

// Descriptor returns the socket to the server, which may only be polled.
func (c *Conn) Descriptor() int { return c.fd }
