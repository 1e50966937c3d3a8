package realnet

import (
	"bytes"
	"slices"
)

// Databases do not serve the queries that wait for one row in a fixed order. So a request that
// repeats a blocked one is queued here, and sent when that one has been answered.

// mustQueue reports whether the request of c would only wait behind an equal one.
func (n *Network) mustQueue(c *Conn) (repeats bool) {
	for _, o := range n.conns {
		if o == c || o.server != c.server || !o.busy() {
			continue
		}
		// The server must see the request of a session that others may be waiting for.
		if len(o.blockers) == 0 || slices.Contains(o.blockers, c.framer.Status().Session) {
			return false
		}
		repeats = repeats || bytes.Equal(o.request, c.request)
	}
	return repeats
}

// dequeueNext sends the oldest request that need not be queued any longer, if there is one.
func (n *Network) dequeueNext() bool {
	i := slices.IndexFunc(n.queue, func(c *Conn) bool { return !n.mustQueue(c) })
	if i >= 0 {
		n.queue[i].dequeue()
	}
	return i >= 0
}

// dequeue sends the request of c if it is queued.
func (c *Conn) dequeue() {
	n := c.network
	if i := slices.Index(n.queue, c); i >= 0 {
		n.queue = slices.Delete(n.queue, i, i+1)
		c.submit()
	}
}
