package proxies

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
)

// Guard stands between clients and a Redis server, and forwards only the requests that it allows.
type Guard struct {
	Addr string
	// TLS is nil unless the server uses TLS. The clients never do, so that their requests can be read.
	TLS *tls.Config
	// Prepare, if set, is called with each connection to the server before the first request of its client. If it fails,
	// the connection ends.
	Prepare func(server net.Conn) error
	// Allow is asked before any byte of a request is sent, and returns the request to send in its place. If that is
	// nil, the connection ends.
	Allow func(args []string) []string
	// AllowError is asked before a line that may be an error reply is passed on, and returns the line to pass on in
	// its place. If that is nil, the connection ends.
	AllowError func(line []byte) []byte
}

// Start listens on a free port of a host.
func (g *Guard) Start(what, host string, lost func(*cluster.Lost)) (*Relay, error) {
	route := func(net.Conn) (string, []byte, error) { return g.Addr, nil, nil }
	return (&Relay{what: what, route: route, lost: lost, guard: g}).start(host)
}

// wrap returns the two ends of a connection as the relay must use them.
func (g *Guard) wrap(client, server net.Conn) (_, _ net.Conn, err error) {
	if g.TLS != nil {
		server = tls.Client(server, g.TLS)
	}
	if g.Prepare != nil {
		err = g.Prepare(server)
	}
	return &guardedConn{Conn: client, allow: g.Allow}, &watchedConn{Conn: server, allow: g.AllowError}, err
}

var errNotAllowed = errors.New("the request is not allowed")

// guardedConn reads only whole requests that are allowed.
type guardedConn struct {
	net.Conn
	allow func(args []string) []string
	// allowed has yet to be read, and unchecked follows it.
	allowed   bytes.Buffer
	unchecked []byte
}

func (c *guardedConn) Read(b []byte) (int, error) {
	for {
		args, size := nextRequest(c.unchecked)
		switch {
		case size > 0:
			if !c.admit(args, c.unchecked[:size]) {
				return 0, errNotAllowed
			}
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

// admit queues a request or its replacement, and reports whether it is allowed.
func (c *guardedConn) admit(args []string, encoded []byte) bool {
	sent := args
	if len(args) > 0 {
		if sent = c.allow(args); sent == nil {
			return false
		}
	}
	if slices.Equal(sent, args) {
		c.allowed.Write(encoded)
		return true
	}
	fmt.Fprintf(&c.allowed, "*%d\r\n", len(sent))
	for _, word := range sent {
		fmt.Fprintf(&c.allowed, "$%d\r\n%s\r\n", len(word), word)
	}
	return true
}

// watchedConn reads only whole lines of replies that are allowed. Every reply ends with a whole line.
type watchedConn struct {
	net.Conn
	allow func(line []byte) []byte
	// allowed has yet to be read, and unchecked follows it.
	allowed   bytes.Buffer
	unchecked []byte
}

func (c *watchedConn) Read(b []byte) (int, error) {
	for c.allowed.Len() == 0 {
		n, err := c.Conn.Read(b)
		if n == 0 {
			return 0, err
		}
		c.unchecked = append(c.unchecked, b[:n]...)
		whole := bytes.LastIndexByte(c.unchecked, '\n') + 1
		for line := range bytes.Lines(c.unchecked[:whole]) {
			if line[0] == '-' {
				if line = c.allow(line); line == nil {
					return 0, errNotAllowed
				}
			}
			c.allowed.Write(line)
		}
		c.unchecked = c.unchecked[whole:]
	}
	return c.allowed.Read(b)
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
