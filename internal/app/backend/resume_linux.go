package backend

import "github.com/holdfast-io/holdfast/internal/app/wire"

// Login returns what [conn.Resume] needs in a later run.
func (c *conn) Login() any { return c.login }

// Resume makes the login look like that of an earlier connection. It must be called right after the dial.
// restart is called if the run turns out to need the real login.
func (c *conn) Resume(earlier any, restart func()) {
	c.network.WithLock(func() {
		if l, ok := earlier.(*wire.Login); ok && !c.network.needsRealIDs {
			c.login.Resume(l)
			c.network.restart = restart
		}
	})
}

// FilterRequest returns a request with what the server expects in the place of old challenges and session IDs.
// If that is impossible it restarts the run and reports false, and no login is resumed any more.
func (c *conn) FilterRequest(b []byte) (_ []byte, ok bool) {
	n := c.network
	if b, ok = c.login.Request(b); !ok || len(n.resumed) > 0 && c.protocol.NamesSession(b) {
		n.needsRealIDs = true
		n.restart()
		return nil, false
	}
	if t, ok := c.framer.(wire.Translator); ok {
		b = t.TranslateRequest(b, n.resumed)
	}
	return b, true
}

// FilterReply puts old challenges and session IDs into a complete reply.
func (c *conn) FilterReply(b []byte) {
	n := c.network
	if endsResumed := c.login.Reply(b); endsResumed {
		n.resumed = append(n.resumed, c.login)
	}
	if t, ok := c.framer.(wire.Translator); ok {
		t.TranslateReply(b, n.resumed)
	}
}
