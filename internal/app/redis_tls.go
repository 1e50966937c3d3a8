package app

import (
	"bytes"
	"fmt"
	"net"
	"sync/atomic"
)

const noTLS = "the simulated Redis has no TLS. For this test, use redis:// in place of rediss://, and turn off the client's TLS option"

// tlsHandshake begins the first record of every version of TLS.
var tlsHandshake = []byte{0x16, 0x03}

// plainConn is a connection to Redis that reports an attempt at TLS. The client would only time out.
type plainConn struct {
	net.Conn
	client  *Client
	address string
	written atomic.Bool
}

func (p *plainConn) Write(b []byte) (int, error) {
	if !p.written.Swap(true) && bytes.HasPrefix(b, tlsHandshake) {
		p.client.Unable(fmt.Sprintf("%s starts a TLS handshake with %s, but %s", p.client.role(), p.address, noTLS))
		return 0, net.ErrClosed
	}
	return p.Conn.Write(b)
}
