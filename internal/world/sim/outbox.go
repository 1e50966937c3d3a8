package sim

import (
	"bytes"
	"slices"
)

// A paused client's writes and its Close wait in the connection's outbox. Whoever uses the
// connection first after the pause sends the whole outbox, so nothing overtakes it:
//
//	paused    goroutine 1   Write(PING)   queued
//	resumed   goroutine 2   Write(EVAL)   sends PING, then EVAL
//	+ 2 µs    goroutine 1   its turn      nothing left to send

// queued is a Write or a Close that was called during a pause.
type queued struct {
	data  []byte
	by    []uintptr
	close bool
	err   error // set when it is sent
}

// Write implements [net.Conn].
func (c *conn) Write(b []byte) (int, error) {
	if c.reading.Load() {
		c.duplex.Store(true)
	}
	by := c.callers(b)
	var err error
	if c.client.gate.isShut() {
		err = c.enqueue(&queued{data: bytes.Clone(b), by: by})
	} else {
		c.w.mu.Lock()
		c.flushLocked()
		err = c.writeLocked(b, by)
		c.w.mu.Unlock()
	}
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

// Close implements [net.Conn]. Data written before it still arrives. It never blocks, because
// libraries call it under a mutex, and waiting for a mutex stops virtual time.
func (c *conn) Close() error {
	err := c.enqueue(&queued{close: true})
	c.leavePool()
	return err
}

// enqueue adds q to the outbox and sends it as soon as the client runs. A Write blocks until
// then unless the connection is [conn.shared]; there the next Read reports a failure.
func (c *conn) enqueue(q *queued) error {
	c.w.mu.Lock()
	c.outbox = append(c.outbox, q)
	c.w.mu.Unlock()
	if (q.close || c.shared()) && c.client.gate.later(c.flushWhenRunning) {
		return nil
	}
	c.client.gate.pass()
	c.flush()
	return q.err
}

// flushWhenRunning sends the outbox, unless another pause has begun in the meantime.
func (c *conn) flushWhenRunning() {
	if !c.client.gate.later(c.flushWhenRunning) {
		c.flush()
	}
}

func (c *conn) flush() {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	c.flushLocked()
}

func (c *conn) flushLocked() {
	for _, q := range c.outbox {
		if q.close {
			c.shutLocked(nil)
		} else {
			q.err = c.writeLocked(q.data, q.by)
		}
	}
	c.outbox = slices.Delete(c.outbox, 0, len(c.outbox))
}
