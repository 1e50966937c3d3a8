package proxies

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// Guard stands between clients and a Redis server, and forwards only the requests that it allows.
type Guard struct {
	Addr string
	// TLS is nil unless the server uses TLS. The clients never do, so that their requests can be read.
	TLS *tls.Config
	// Allow is asked before any byte of a request is sent. If it returns false, the connection ends.
	Allow func(args []string) bool
}

// Start listens on a free port of a host.
func (g *Guard) Start(what, host string, lost func(*cluster.Lost)) (*Relay, error) {
	route := func(net.Conn) (string, []byte, error) { return g.Addr, nil, nil }
	return (&Relay{what: what, route: route, lost: lost, guard: g}).start(host)
}

// wrap returns the two ends of a connection as the relay must use them.
func (g *Guard) wrap(client, server net.Conn) (_, _ net.Conn) {
	if g.TLS != nil {
		server = tls.Client(server, g.TLS)
	}
	return &guardedConn{Conn: client, allow: g.Allow}, server
}

var errNotAllowed = errors.New("the request is not allowed")

// guardedConn reads only whole requests that are allowed.
type guardedConn struct {
	net.Conn
	allow func(args []string) bool
	// allowed has yet to be read, and unchecked follows it.
	allowed   bytes.Buffer
	unchecked []byte
}

func (c *guardedConn) Read(b []byte) (int, error) {
	for {
		args, size := nextRequest(c.unchecked)
		switch {
		case size > 0 && len(args) > 0 && !c.allow(args):
			return 0, errNotAllowed
		case size > 0:
			c.allowed.Write(c.unchecked[:size])
			c.unchecked = c.unchecked[size:]
		case c.allowed.Len() > 0:
			return c.allowed.Read(b)
		default:
			n, err := c.Conn.Read(b)
			if n == 0 {
				return 0, err
			}
			c.unchecked = append(c.unchecked, b[:n]...)
		}
	}
}

// nextRequest returns the first request of a stream. Its size is 0 if it is incomplete.
func nextRequest(stream []byte) (args []string, size int) {
	if len(stream) > 0 && stream[0] == '*' {
		value, rest, err := resp.Parse(stream)
		if errors.Is(err, resp.ErrIncomplete) {
			return nil, 0
		}
		if words, ok := value.([]any); ok && err == nil {
			for _, word := range words {
				args = append(args, fmt.Sprint(word))
			}
			return args, len(stream) - len(rest)
		}
	}
	size = bytes.IndexByte(stream, '\n') + 1 // an inline command
	return strings.Fields(string(stream[:size])), size
}
