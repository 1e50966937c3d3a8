package virtual

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"
)

// maxRequest is how much a program may write to a connection between two waits.
const maxRequest = 256 << 20

// conn joins a socket of the program to a simulated connection.
type conn struct {
	// id is the same in each replay of a startup.
	id   int
	fd   int
	addr string
	// filler is the number of bytes that keep the socket unwritable until the connection is established.
	filler    int
	dialed    bool  // dialing has started
	number    int64 // from the inode of the program's end, which its duplicates share
	keepalive keepalive
	// location has the source location of each write that has not been flushed yet, one per line.
	location string
	// out is what has been read from the socket since the last wait.
	out    []byte
	sentAt int64 // of the latest write; 0 before the first
	// endAt is when a connection ends that the program has shut down for writing, or 0.
	endAt int64

	// earlier is the record of this connection in the startup that is replayed, or nil.
	earlier *connRecord
	record  *connRecord

	// Guarded by the mutex of the Process.
	far net.Conn // nil until the connection is established
	in  []byte
	// session is nil unless the program uses TLS. It then gets records, into which in is encrypted.
	session TLSSession
	records []byte
	// arriving is what has been read of a reply that may have more bytes at this instant.
	arriving []byte
	eof      bool // no more data will arrive
	dropped  bool
}

// connRecord has the login of a [Resumable] connection, once that has been dialed.
type connRecord struct{ login any }

// connect records a connection that the program requests. It is dialed when the program next waits.
func (p *Process) connect(q question, fd int) {
	host := q.a >> 16
	addr := fmt.Sprintf("%d.%d.%d.%d:%d", host>>24&255, host>>16&255, host>>8&255, host&255, q.a&0xffff)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastID++
	p.conns = append(p.conns, &conn{
		id: p.lastID, fd: fd, addr: addr, filler: int(int32(q.b)), number: q.b >> 32, record: &connRecord{},
	})
}

// dialDelay returns how long a program's nth open connection waits before it is dialed. Distinct delays fix the order
// of the dials. Calls and faults begin on whole microseconds, and the scheduler would decide a tie with one of them.
func dialDelay(nth int) time.Duration {
	return time.Duration(nth)*time.Microsecond + time.Microsecond/4
}

// dial connects after a delay, and then reads until the connection ends.
func (c *conn) dial(p *Process, delay time.Duration) {
	time.Sleep(delay)
	far, err := p.Dial(p.ctx, c.addr)
	if r, ok := far.(Resumable); ok && err == nil {
		if c.earlier != nil {
			r.Resume(c.earlier.login)
		}
		c.record.login = r.Login()
	}
	p.mu.Lock()
	c.eof = err != nil
	if err == nil && c.dropped {
		_ = far.Close() // the program has closed its end
		err = net.ErrClosed
	} else if err == nil {
		c.far = far
	}
	p.mu.Unlock()
	p.notify()
	if err == nil {
		c.receive(p, far)
	}
}

// receive reads until the connection ends. Data that arrives at one instant is delivered in one piece;
// otherwise goroutine scheduling would decide how much of it the program sees. After a read that
// fills the buffer, only the passing of time shows that nothing follows.
func (c *conn) receive(p *Process, far net.Conn) {
	small := make([]byte, 16<<10)
	for buf := small; ; {
		n, err := far.Read(buf)
		p.mu.Lock()
		c.arriving = append(c.arriving, buf[:n]...)
		p.mu.Unlock()
		if n == len(buf) && err == nil {
			time.AfterFunc(time.Nanosecond, func() { c.arrived(p, false) })
			buf = make([]byte, 2*n)
			continue
		}
		buf = small
		c.arrived(p, err != nil)
		if err != nil {
			return
		}
	}
}

func (c *conn) arrived(p *Process, closed bool) {
	p.mu.Lock()
	if len(c.in) == 0 {
		c.in = c.arriving
	} else {
		c.in = append(c.in, c.arriving...)
	}
	c.arriving, c.eof = nil, c.eof || closed
	p.mu.Unlock()
	p.notify()
}

// pending reports whether there is something new for the program to see.
func (c *conn) pending() bool {
	if c.far != nil && c.filler > 0 {
		return true
	}
	if !c.hasInput() {
		return c.eof
	}
	return socketEvents(c.fd) != 0
}

func (c *conn) hasInput() bool { return len(c.in)+len(c.records) > 0 }

// collect empties the socket, and reports whether the program has closed it.
func (c *conn) collect() (closed bool, err error) {
	if c.filler > 0 {
		return false, nil
	}
	c.out, closed = drainInto(c.out, c.fd, maxRequest)
	if len(c.out) > maxRequest {
		return false, fmt.Errorf("it wrote more than %d MiB to %s without waiting for anything, which is the limit", maxRequest>>20, c.addr)
	}
	return closed, nil
}

// flush sends what the program has written, and reports whether it has closed the connection.
func (c *conn) flush(p *Process, delay time.Duration) (closed bool, err error) {
	if !c.dialed {
		c.dialed = true
		go c.dial(p, delay)
	}
	closed, err = c.collect()
	if err != nil || len(c.out) == 0 {
		return closed, err
	}
	plain, err := c.decrypt(p)
	if err != nil {
		return false, err
	}
	if far, ok := c.far.(Locatable); ok {
		far.SetLocation(c.location)
		c.location = ""
	}
	if len(plain) > 0 {
		_, _ = c.far.Write(plain) // a read reports any error
	}
	c.out, c.sentAt = nil, p.now()
	if c.keepalive.options != (keepalive{}).options && c.unreachable() {
		c.keepalive.lost(p.now())
	}
	return closed, nil
}

// deliver writes as much received data as the socket holds, and reports whether the connection stays
// open. The caller must hold the mutex of the Process.
func (c *conn) deliver(now int64) bool {
	if c.far != nil && c.filler > 0 { // established: make the socket writable
		drain(c.fd)
		c.filler = 0
		c.keepalive.answered(now)
	}
	in := c.input()
	if len(*in) == 0 {
		return !c.eof
	}
	n, err := sendNow(c.fd, *in)
	if err != nil {
		return errors.Is(err, syscall.EAGAIN) // otherwise the program has closed it
	}
	c.keepalive.answered(now)
	*in = (*in)[n:]
	if len(*in) > 0 {
		return true
	}
	*in = nil
	return !c.eof
}

// replyTime is an upper bound on a round trip to a server.
const replyTime = int64(2 * time.Millisecond)

// hangUp ends a connection to which the program writes no more. An application that has only shut
// down that direction still gets the reply to its last request.
func (p *Process) hangUp(c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	awaited := c.endAt != 0 || c.hasInput() || c.keepalive.lastReceived <= c.sentAt && p.now() < c.sentAt+replyTime
	if p.Application != nil && awaited && !isHungUp(c.fd) {
		c.endAt = c.sentAt + replyTime
		return
	}
	p.drop(c)
}

// drop closes both sides of a connection. The caller must hold p.mu.
func (p *Process) drop(c *conn) {
	if c.dropped {
		return
	}
	c.dropped = true
	_ = syscall.Close(c.fd)
	if c.session != nil {
		c.session.Close()
	}
	if c.far != nil {
		_ = c.far.Close()
	}
	p.conns = slices.DeleteFunc(p.conns, func(x *conn) bool { return x == c })
}
