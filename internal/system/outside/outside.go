// Package outside lets the goroutines of a synctest bubble call functions outside of it, where the clock is real and
// another bubble can begin. A wait on a channel from outside stops the bubble's clock, so a call takes no virtual time.
package outside

// Caller runs functions on a goroutine of its own, one at a time.
type Caller struct {
	calls    chan func()
	returned chan struct{}
	stop     chan struct{}
	stopped  chan struct{}
}

// NewCaller starts a caller, which must be closed. NewCaller must be called outside any bubble.
func NewCaller() *Caller {
	c := &Caller{make(chan func()), make(chan struct{}), make(chan struct{}), make(chan struct{})}
	go c.serve()
	return c
}

func (c *Caller) serve() {
	defer close(c.stopped)
	for {
		select {
		case f := <-c.calls:
			f()
			c.returned <- struct{}{}
		case <-c.stop:
			return
		}
	}
}

// Call runs f and waits for it. It returns false, without running f, if the caller is closed.
func (c *Caller) Call(f func()) bool {
	select {
	case c.calls <- f:
		<-c.returned
		return true
	case <-c.stop:
		return false
	}
}

// Close waits for the call in progress, and ends the goroutine.
func (c *Caller) Close() {
	close(c.stop)
	<-c.stopped
}
