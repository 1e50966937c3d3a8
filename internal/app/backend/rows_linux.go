package backend

import "slices"

// ReportsRows reports whether the connection needs a [wire.RowDecoder].
func (c *conn) ReportsRows() bool { return c.server.Managed }

// Unread returns the complete replies that the client has not read, including those that have yet to arrive.
func (c *conn) Unread() []byte {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	return slices.Concat(c.inbox, c.inTransit)
}
