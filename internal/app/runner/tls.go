package runner

import (
	"errors"
	"net"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// An actor's TLS ends before its tap, which sees only plain text. Redis and HTTP accept a handshake in place of the
// first request. A database declines one until a client has shown that it requires TLS, because most clients only
// prefer it, and would pay for it in every run.

// AcceptTLS reports whether a client may begin a handshake on a connection of [Client.Dial], and returns the host
// that it has dialed.
func AcceptTLS(conn net.Conn, isFirstWrite bool) (host string, ok bool) {
	t, ok := conn.(*tap)
	if !ok || t.dialed == "" { // another worker has its own certificate
		return "", false
	}
	host, _, _ = net.SplitHostPort(t.dialed)
	if t.service != nil {
		return host, t.service.StartTLS(isFirstWrite)
	}
	return host, isFirstWrite || t.isNegotiating.Swap(false)
}

// MayNeedBinding reports whether a connection of [Client.Dial] leads to holdfast's own PostgreSQL, whose clients may
// require channel binding.
func (c *Client) MayNeedBinding(conn net.Conn) bool {
	t, ok := conn.(*tap)
	return ok && t.kind == trace.Postgres && c.Database == t.kind
}

// RequireBinding repeats the run, because a client has refused a login without channel binding.
func (c *Client) RequireBinding() {
	c.run.locked(func() { c.run.RequiresBinding = true })
	c.Repeat()
}

// noteNegotiation is called after the dial and with each write, and notes a request for TLS that is to be granted.
func (t *tap) noteNegotiation(b []byte) {
	mayGrant := t.client.RequiresTLS && wire.CanGrantTLS(string(t.kind), t.kind == t.client.Database)
	t.isNegotiating.Store(mayGrant && t.protocol().IsTLSRequest(b))
}

// grantTLS changes the reply to such a request, which the connection to the server always declines.
func (t *tap) grantTLS(reply []byte) {
	if t.isNegotiating.Load() {
		t.protocol().GrantTLS(reply)
	}
}

// reviewTLS repeats a run in which a database has declined a client that requires TLS. It returns any other failure of
// the real servers. The caller holds the mutex.
func (r *run) reviewTLS(failed error) error {
	if !errors.Is(failed, framing.ErrDeclinedTLS) {
		return failed
	}
	if !r.RequiresTLS {
		r.RequiresTLS = true
		r.restart.Store(true)
	}
	return nil
}
