package simulator

import (
	"bytes"
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// deferredConn answers a handshake itself, and repeats it on a real connection once it is complete.
type deferredConn struct {
	ctx  context.Context // of the dial
	addr address
	dial func(context.Context) (net.Conn, error)
	done chan struct{} // closed when the attempt to connect has ended
	// closesAtOnce keeps Close from waiting for the attempt.
	closesAtOnce bool

	// mu is never held while waiting.
	mu        sync.Mutex
	handshake []exchange
	replies   bytes.Buffer       // to the handshake, not yet read
	cancel    context.CancelFunc // nil until the attempt starts
	queued    []byte             // written during the attempt
	deadline  time.Time
	awaited   bool // a Read has waited for the attempt
	inner     net.Conn
	err       error
}

func newDeferredConn(ctx context.Context, addr string, dial func(context.Context) (net.Conn, error)) *deferredConn {
	return &deferredConn{ctx: ctx, addr: address(addr), dial: dial, done: make(chan struct{})}
}

// Write implements [net.Conn]. It does not wait for the attempt.
func (c *deferredConn) Write(b []byte) (int, error) {
	c.mu.Lock()
	if inner := c.inner; inner != nil {
		c.mu.Unlock()
		return inner.Write(b)
	}
	defer c.mu.Unlock()
	if c.err != nil {
		return 0, c.err
	}
	names := parseSetup(b)
	if names == nil || c.cancel != nil {
		c.queued = append(c.queued, b...)
		c.startLocked()
		return len(b), nil
	}
	c.handshake = append(c.handshake, exchange{request: bytes.Clone(b), commands: names})
	for _, name := range names {
		c.replies.WriteString(setupCommands[name].reply)
	}
	return len(b), nil
}

// Read implements [net.Conn]. Its deadline does not end the attempt, which has its own timeouts.
func (c *deferredConn) Read(b []byte) (int, error) {
	c.mu.Lock()
	if c.cancel == nil && c.replies.Len() > 0 {
		defer c.mu.Unlock()
		if !c.deadline.IsZero() {
			c.handshake[len(c.handshake)-1].timeout = time.Until(c.deadline)
		}
		return c.replies.Read(b)
	}
	if err := c.err; err != nil {
		c.mu.Unlock()
		return 0, err
	}
	c.awaited = true
	c.startLocked()
	c.mu.Unlock()
	<-c.done
	if c.inner == nil {
		return 0, c.err
	}
	return c.inner.Read(b)
}

// Close implements [net.Conn]. It waits for the attempt, as PubSub.Close would for the mutex. That
// is possible only while the PubSub's reader waits too, and so cannot ask for the mutex.
func (c *deferredConn) Close() error {
	c.mu.Lock()
	if c.awaited && !c.closesAtOnce {
		c.mu.Unlock()
		<-c.done
		c.mu.Lock()
	}
	defer c.mu.Unlock()
	if c.inner != nil {
		return c.inner.Close()
	}
	if c.err == nil {
		c.err = net.ErrClosed
	}
	if c.cancel != nil && !c.awaited { // Close does not interrupt a real PubSub's handshake either
		c.cancel()
	}
	return nil
}

// startLocked starts the attempt, unless it has started already.
func (c *deferredConn) startLocked() {
	if c.cancel != nil {
		return
	}
	ctx := c.ctx
	if ctx.Err() != nil { // no time has passed: the caller canceled it because the dial has returned
		ctx = context.WithoutCancel(ctx)
	}
	if deadline, ok := c.ctx.Deadline(); ok {
		ctx, c.cancel = context.WithDeadline(ctx, deadline)
	} else {
		ctx, c.cancel = context.WithCancel(ctx)
	}
	go func() {
		defer close(c.done)
		defer c.cancel()
		if err := c.connect(ctx); err != nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.err = errors.New(err.Error()) // go-redis would keep the connection after a timeout
		}
	}()
}

func (c *deferredConn) connect(ctx context.Context) error {
	inner, err := c.dial(ctx)
	if err != nil {
		return err
	}
	for _, x := range c.handshake {
		if err := x.run(ctx, inner); err != nil {
			return errors.Join(err, inner.Close())
		}
	}
	if err := c.adopt(inner); err != nil {
		return errors.Join(err, inner.Close())
	}
	return nil
}

// adopt sends what is queued, and passes all further calls to the real connection.
func (c *deferredConn) adopt(inner net.Conn) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.err == nil && len(c.queued) > 0 {
		request := c.queued
		c.queued = nil
		c.mu.Unlock()
		_, err := inner.Write(request) // waits while the client is paused
		c.mu.Lock()
		if err != nil {
			return err
		}
	}
	if c.err != nil {
		return c.err
	}
	c.inner = inner
	return inner.SetReadDeadline(c.deadline)
}

// SetReadDeadline implements [net.Conn].
func (c *deferredConn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline = t
	if c.inner != nil {
		return c.inner.SetReadDeadline(t)
	}
	return nil
}

// SetDeadline implements [net.Conn]. Simulated writes have no deadline.
func (c *deferredConn) SetDeadline(t time.Time) error { return c.SetReadDeadline(t) }

// SetWriteDeadline implements [net.Conn].
func (c *deferredConn) SetWriteDeadline(time.Time) error { return nil }

// LocalAddr implements [net.Conn].
func (c *deferredConn) LocalAddr() net.Addr { return address("") }

// RemoteAddr implements [net.Conn].
func (c *deferredConn) RemoteAddr() net.Addr { return c.addr }

type address string

func (address) Network() string  { return "sim" }
func (a address) String() string { return string(a) }
