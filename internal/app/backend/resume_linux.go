package backend

import (
	"bytes"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// Login returns what [conn.Resume] needs in a later run.
func (c *conn) Login() any { return c.login }

// Resume makes the login look like that of an earlier connection. It must be called right after the dial.
// restart is called if the run turns out to need the real login.
func (c *conn) Resume(earlier any, restart func()) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	if l, ok := earlier.(*login); ok && !c.network.needsRealIDs {
		c.login.resume(l)
		c.network.restart = restart
	}
}

// translateRequest returns a request with what the server expects in the place of old challenges and session IDs.
// If that is impossible it restarts the run and reports false, and no login is resumed any more.
func (c *conn) translateRequest(b []byte) (_ []byte, ok bool) {
	n := c.network
	if b, ok = c.login.request(b); !ok || len(n.resumed) > 0 && namesSession(c.server.Protocol, b) {
		n.needsRealIDs = true
		n.restart()
		return nil, false
	}
	if c.server.Protocol == wire.Postgres && isCancellation(wire.Postgres, b) {
		for _, l := range n.resumed {
			shown, real := l.sessionKeys()
			b = bytes.Replace(b, shown, real, 1)
		}
	}
	return b, true
}

// translateReply puts old challenges and session IDs into a complete reply.
func (c *conn) translateReply(b []byte) {
	wasOver := c.login.isOver
	c.login.reply(b)
	if !wasOver && c.login.isOver && c.login.isResumed() {
		c.network.resumed = append(c.network.resumed, c.login)
	}
	if f, ok := c.framer.(*postgresFramer); ok && f.listens {
		for message := range wire.PostgresMessages(b) {
			c.network.translateNotification(message)
		}
	}
}

// translateNotification gives a notification the process ID by which its sender knows itself.
func (n *Network) translateNotification(message []byte) {
	const idSize = 4
	for _, l := range n.resumed {
		shown, real := l.sessionKeys()
		if message[0] == 'A' && len(real) >= idSize && bytes.HasPrefix(message[postgresHeader:], real[:idSize]) {
			copy(message[postgresHeader:], shown[:idSize])
			return
		}
	}
}

// sessionKeys returns the process ID and the secret of a PostgreSQL session, as its client and its server know
// them. Both are empty for another protocol.
func (l *login) sessionKeys() (shown, real []byte) {
	latest := len(l.shown) - 1
	if l.shown[latest][0] != 'K' {
		return nil, nil
	}
	return l.shown[latest][postgresHeader:], l.real[latest][postgresHeader:]
}

// namesSession reports whether a query may act on a session by its ID.
func namesSession(protocol string, b []byte) bool {
	const killWithin = 32 // after the packet's header and the query's attributes
	has := func(text []byte, word string) bool { return bytes.Contains(bytes.ToLower(text), []byte(word)) }
	if protocol == wire.MySQL {
		return has(b[:min(len(b), killWithin)], "kill ")
	}
	return protocol == wire.Postgres && (has(b, "pg_cancel_backend") || has(b, "pg_terminate_backend"))
}
