package backend

// takeUnasked reads what the server of a WebSocket has sent since the latest reply, so that it does
// not pass for the next reply.
func (c *conn) takeUnasked() {
	f, isHTTP := c.framer.(*httpFramer)
	if !isHTTP || f.websocket == nil {
		return
	}
	for more := true; more && !c.hungUp && len(c.early) <= maxReply; {
		more = c.poll(0)
	}
	c.fail(f.websocket.unasked(c.early, &c.out))
	c.early = nil
}
