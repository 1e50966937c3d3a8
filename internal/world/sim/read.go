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

// arrival is a reply in flight. Only the client's Read waits for it, so it is processed lazily, by
// [conn.catchUp].
type arrival struct {
	at  int64
	b   []byte
	end bool
}

// catchUp processes the replies that have arrived by now. It must be called before the connection's
// state is inspected and before its link changes.
func (c *conn) catchUp() {
	if len(c.inFlight) == 0 {
		return
	}
	now, n := time.Now().UnixNano(), 0
	for n < len(c.inFlight) && c.inFlight[n].at <= now {
		c.arriveDown(c.inFlight[n])
		n++
	}
	c.inFlight = slices.Delete(c.inFlight, 0, n)
}

func (c *conn) arriveDown(a arrival) {
	c.down.arrived(a.at)
	switch {
	case c.closed || c.err != nil:
		return
	case c.down.cut != "" || c.down.cuts != c.cutsDown:
		c.lostBytes = true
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

// notify resets the timer of a blocked Read after a change that may affect it.
func (c *conn) notify() {
	if c.waits {
		c.timer.Reset(c.wait())
	}
}

// Read implements [net.Conn]. Data that has arrived takes precedence over a deadline that has passed, as
// for a stopped process: when it resumes, the poller first finds the data in the socket buffer.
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

// take returns the buffered data or an error. If there is neither, it sets the timer.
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

// wait returns how long a Read must block: until the next arrival or the deadline, or not at all.
func (c *conn) wait() time.Duration {
	if c.closed || c.err != nil {
		return 0
	}
	next := int64(forever)
	if len(c.inFlight) > 0 {
		next = c.inFlight[0].at
	}
	if !c.deadline.IsZero() {
		// Time out a nanosecond late, after any context with the same deadline. go-redis gives a
		// connection its context's deadline, and otherwise the scheduler would decide which of the two
		// errors a lock sees.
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
