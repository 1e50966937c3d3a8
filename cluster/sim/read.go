package sim

import (
	"io"
	"math"
	"net"
	"os"
	"runtime"
	"slices"
	"time"
)

// arrival is a reply on its way. Nobody but the client's Read waits for it, so it
// is looked at when something asks about the connection, and not before.
type arrival struct {
	at  int64
	b   []byte
	end bool
}

// catchUp takes in what has arrived by now. It comes before every look at the
// connection, and before every change of its link.
func (c *conn) catchUp() {
	if len(c.coming) == 0 {
		return
	}
	now, n := time.Now().UnixNano(), 0
	for n < len(c.coming) && c.coming[n].at <= now {
		c.arriveDown(c.coming[n])
		n++
	}
	c.coming = slices.Delete(c.coming, 0, n)
}

func (c *conn) arriveDown(a arrival) {
	c.down.arrived(a.at)
	switch {
	case c.closed || c.err != nil:
		return
	case c.down.cut != "" || c.down.cuts != c.cutsDown:
		c.holed = true
		return
	}
	if len(c.buf) == 0 {
		c.buf = slices.Clip(a.b) // others may have been sent the same bytes
	} else {
		c.buf = append(c.buf, a.b...)
	}
	if a.end {
		c.err = io.EOF
	}
}

// notify sets the timer of the Read that waits anew, after anything that may matter
// to it.
func (c *conn) notify() {
	if c.waits {
		c.timer.Reset(c.wait())
	}
}

// Read returns what has arrived. Data that has arrived wins over a deadline
// that has passed meanwhile, as for a process that was stopped: its socket
// buffer is full when it comes back, and the poller looks there first.
func (c *conn) Read(b []byte) (int, error) {
	if c.probing() {
		return 0, c.fail("read", os.ErrDeadlineExceeded)
	}
	c.reading.Store(true)
	defer c.reading.Store(false)
	for {
		c.client.gate.pass()
		if n, err := c.take(b); n > 0 || err != nil {
			return n, err
		}
		<-c.timer.C
	}
}

// probeTimeout is that of a read with which go-redis before v9.22 looks for push messages, on systems
// where it cannot peek at a socket.
const probeTimeout = 10 * time.Microsecond

// probing reports whether a Read is such a probe. It must take no time and find nothing, so that a
// seed gives the history that it gives on other systems.
func (c *conn) probing() bool {
	if runtime.GOOS != "js" && runtime.GOOS != "windows" {
		return false
	}
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	return time.Until(c.deadline) == probeTimeout
}

// take gets what is there. If there is nothing, it has set the timer.
func (c *conn) take(b []byte) (n int, err error) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	c.catchUp()
	c.waits = false
	switch {
	case c.closed:
		return 0, c.fail("read", net.ErrClosed)
	case len(c.buf) > 0:
		n = copy(b, c.buf)
		c.buf = c.buf[n:]
		return n, nil
	case c.err == io.EOF:
		return 0, io.EOF
	case c.err != nil:
		return 0, c.fail("read", c.err)
	}
	wait := c.wait()
	if wait <= 0 {
		return 0, c.fail("read", os.ErrDeadlineExceeded)
	}
	c.waits = true
	c.timer.Reset(wait)
	return 0, nil
}

// forever is how long a Read without a deadline waits.
const forever = math.MaxInt64

// wait is how long a Read has to wait: to the next arrival, to the deadline, or not
// at all.
func (c *conn) wait() time.Duration {
	if c.closed || c.err != nil {
		return 0
	}
	next := int64(forever)
	if len(c.coming) > 0 {
		next = c.coming[0].at
	}
	if !c.deadline.IsZero() {
		// A nanosecond late, so that a context which ends at the same instant
		// has ended: go-redis gives a connection the deadline of its context,
		// and the scheduler would decide which of the two a lock meets first.
		next = min(next, c.deadline.UnixNano()+1)
	}
	return time.Duration(next - time.Now().UnixNano())
}

// SetDeadline implements [net.Conn]. Writes never wait, so only reads have a
// deadline.
func (c *conn) SetDeadline(t time.Time) error { return c.SetReadDeadline(t) }

// SetReadDeadline implements [net.Conn].
func (c *conn) SetReadDeadline(t time.Time) error {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if c.closed {
		return c.fail("set", net.ErrClosed)
	}
	c.deadline = t
	c.notify()
	return nil
}

// SetWriteDeadline implements [net.Conn].
func (c *conn) SetWriteDeadline(time.Time) error { return nil }
