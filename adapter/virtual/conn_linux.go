package virtual

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// maxRequest is how much a program may write to a connection between two waits.
const maxRequest = 256 << 20

// conn is one connection of the program: a socket on its side, a simulated connection on
// the other.
type conn struct {
	fd   int
	addr string
	// full is how many bytes were put into the socket so that nobody can write to it before
	// there is a connection.
	full   int
	dialed bool  // somebody dials, or has
	number int64 // from the inode of the program's end, which its duplicates share
	alive  keepalive
	// location is the source location of the bytes that have not been taken yet.
	location string
	// out is what has been read from the socket since the last wait.
	out    []byte
	sentAt int64 // of the latest write; 0 before the first
	// endAt is when a connection ends that the program has shut down for writing, or 0.
	endAt int64

	// Under the process's lock.
	far net.Conn // nil before it is there
	in  []byte
	// arriving is what has been read of a reply that may have more bytes at this instant.
	arriving []byte
	over     bool // nothing more comes in
	gone     bool
}

// connect notes a connection that the program wants. It is dialled when the program waits.
func (p *Process) connect(q question, fd int) {
	host := q.a >> 16
	addr := fmt.Sprintf("%d.%d.%d.%d:%d", host>>24&255, host>>16&255, host>>8&255, host&255, q.a&0xffff)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns = append(p.conns, &conn{fd: fd, addr: addr, full: int(int32(q.b)), number: q.b >> 32})
}

// dial connects, and then reads until the end of the connection. Who dials at the same
// instant would race for which connection is the first: so each waits for a moment first.
func (c *conn) dial(p *Process, moment time.Duration) {
	time.Sleep(moment)
	far, err := p.Dial(p.ctx, c.addr)
	p.mu.Lock()
	c.over = err != nil
	if err == nil && c.gone {
		_ = far.Close() // nobody waits for it any more
		err = net.ErrClosed
	} else if err == nil {
		c.far = far
	}
	p.mu.Unlock()
	p.rouse()
	if err == nil {
		c.receive(p, far)
	}
}

// receive reads until the end of the connection. What arrives at one instant is passed on in one
// piece, or the scheduler would decide how much of it the program finds. After a read that has
// filled the buffer, only the passing of time shows that nothing follows.
func (c *conn) receive(p *Process, far net.Conn) {
	small := make([]byte, 16<<10)
	for room := small; ; {
		n, err := far.Read(room)
		p.mu.Lock()
		c.arriving = append(c.arriving, room[:n]...)
		p.mu.Unlock()
		if n == len(room) && err == nil {
			time.AfterFunc(time.Nanosecond, func() { c.arrived(p, false) })
			room = make([]byte, 2*n)
			continue
		}
		room = small
		c.arrived(p, err != nil)
		if err != nil {
			return
		}
	}
}

func (c *conn) arrived(p *Process, over bool) {
	p.mu.Lock()
	if len(c.in) == 0 {
		c.in = c.arriving
	} else {
		c.in = append(c.in, c.arriving...)
	}
	c.arriving, c.over = nil, c.over || over
	p.mu.Unlock()
	p.rouse()
}

// pending reports whether there is something new for the program to see.
func (c *conn) pending() bool {
	if c.far != nil && c.full > 0 {
		return true
	}
	if len(c.in) == 0 {
		return c.over
	}
	return c.events() != 0
}

// events returns POLLOUT if the socket has room, and POLLHUP if the program has closed it.
func (c *conn) events() int16 {
	socket := []unix.PollFd{{Fd: int32(c.fd), Events: unix.POLLOUT}}
	for {
		if _, err := unix.Poll(socket, 0); !errors.Is(err, unix.EINTR) {
			return socket[0].Revents
		}
	}
}

// collect empties the socket, and reports whether the program has closed it.
func (c *conn) collect() (over bool, err error) {
	if c.full > 0 {
		return false, nil
	}
	c.out, over = drainInto(c.out, c.fd, maxRequest)
	if len(c.out) > maxRequest {
		return false, fmt.Errorf("it wrote more than %d MiB to %s without waiting for anything, which is the limit", maxRequest>>20, c.addr)
	}
	return over, nil
}

// take sends what the program has written, and reports whether it has closed the connection.
func (c *conn) take(p *Process, moment time.Duration) (over bool, err error) {
	if !c.dialed {
		c.dialed = true
		go c.dial(p, moment)
	}
	over, err = c.collect()
	if err != nil || len(c.out) == 0 {
		return over, err
	}
	if c.sentAt == 0 && p.Application != nil && isClientHello(c.out) {
		return false, fmt.Errorf("it uses TLS on its connection to %s, which is not supported; turn TLS off for the test", c.addr)
	}
	if far, ok := c.far.(Locatable); ok {
		far.SetLocation(c.location)
		c.location = ""
	}
	_, _ = c.far.Write(c.out) // a read reports any error
	c.out, c.sentAt = nil, p.now()
	if c.alive.options != (keepalive{}).options && c.unreachable() {
		c.alive.lost(p.now())
	}
	return over, nil
}

// isClientHello reports whether b begins with the first record of a TLS handshake.
func isClientHello(b []byte) bool {
	return len(b) > 5 && bytes.HasPrefix(b, []byte{0x16, 3}) && b[2] >= 1 && b[2] <= 3 && b[5] == 1
}

// deliver writes as much of what has come in as the socket holds, and reports whether the
// connection goes on. Its caller has the process's lock.
func (c *conn) deliver(now int64) bool {
	if c.far != nil && c.full > 0 { // it is there: make room
		drain(c.fd)
		c.full = 0
		c.alive.answered(now)
	}
	if len(c.in) == 0 {
		return !c.over
	}
	n, err := syscall.SendmsgN(c.fd, c.in, nil, nil, syscall.MSG_DONTWAIT|syscall.MSG_NOSIGNAL)
	if err != nil {
		return errors.Is(err, syscall.EAGAIN) // otherwise the program has closed it
	}
	c.alive.answered(now)
	c.in = c.in[n:]
	if len(c.in) > 0 {
		return true
	}
	c.in = nil
	return !c.over
}

// replyTime is more than an exchange with a server takes.
const replyTime = int64(2 * time.Millisecond)

// hangUp ends a connection to which the program writes no more. An application that has only shut
// down that direction still gets the reply to its last request.
func (p *Process) hangUp(c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	awaited := c.endAt != 0 || len(c.in) > 0 || c.alive.heard <= c.sentAt && p.now() < c.sentAt+replyTime
	if p.Application != nil && awaited && c.events()&unix.POLLHUP == 0 {
		c.endAt = c.sentAt + replyTime
		return
	}
	p.drop(c)
}

// drop closes a connection on both sides. Its caller has the process's lock.
func (p *Process) drop(c *conn) {
	if c.gone {
		return
	}
	c.gone = true
	_ = syscall.Close(c.fd)
	if c.far != nil {
		_ = c.far.Close()
	}
	p.conns = slices.DeleteFunc(p.conns, func(x *conn) bool { return x == c })
}
