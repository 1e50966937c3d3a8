package virtual

import (
	"bytes"
	"fmt"
)

// decrypt returns the plain text of what the program has written to a connection.
func (c *conn) decrypt(p *Process) ([]byte, error) {
	session, isFirstWrite := c.session, c.sentAt == 0
	prefix := 0
	if session == nil && p.Application != nil && p.Application.PlainPrefix != nil {
		prefix = p.Application.PlainPrefix(c.out)
	}
	if session == nil && p.Application != nil && isClientHello(c.out[prefix:]) {
		if accept := p.Application.AcceptTLS; accept != nil {
			session = accept(c.far, isFirstWrite)
		}
		if session == nil && isFirstWrite {
			const format = "it uses TLS on its connection to %s, where that is not supported; turn TLS off for the test"
			return nil, fmt.Errorf(format, c.addr)
		}
	}
	if session == nil {
		return c.out, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	plain, reply, err := session.Decrypt(c.out[prefix:])
	c.session, c.records = session, append(c.records, reply...)
	if err != nil {
		return nil, fmt.Errorf("its TLS handshake with %s has failed: %w", c.addr, err)
	}
	return append(c.out[:prefix:prefix], plain...), nil
}

// isClientHello reports whether b begins with the first record of a TLS handshake.
func isClientHello(b []byte) bool {
	return len(b) > 5 && bytes.HasPrefix(b, []byte{0x16, 3}) && b[2] >= 1 && b[2] <= 3 && b[5] == 1
}

// input returns the bytes that the program is to read next. The caller must hold the mutex of the Process.
func (c *conn) input() *[]byte {
	if c.session == nil {
		return &c.in
	}
	if len(c.in) > 0 {
		c.records, c.in = append(c.records, c.session.Encrypt(c.in)...), nil
	}
	return &c.records
}
