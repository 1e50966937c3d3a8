package tlsproxy

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/incremental"
)

// Session is the server's side of one TLS connection. It is not safe for concurrent use.
//
// A run continues from a program's checkpoint only if the program's servers repeat their bytes. So the server's part
// of a handshake has no randomness. If it differs all the same, runs continue from an earlier checkpoint.
type Session struct {
	parser *incremental.Parser
	// conn is nil until the handshake is complete. Until then, held has the plain text for the client.
	conn *tls.Conn
	held []byte
	// plain is what the client has sent, and records are for the client.
	plain, records bytes.Buffer
	// hasReplied is true once the server has sent any plain text.
	hasReplied, isClosed bool
	err                  error
}

// NewSession returns a session with a client that has dialed a host. It must be closed. binding is nil unless the
// server is holdfast's own PostgreSQL.
func (a *Authority) NewSession(host string, binding *ChannelBinding) *Session {
	config := &tls.Config{
		//lint:ignore SA1019 its replacement works only in tests
		Rand:                   constant{},
		SessionTicketsDisabled: true, DynamicRecordSizingDisabled: true,
		CurvePreferences: []tls.CurveID{tls.X25519, tls.CurveP256},
		NextProtos:       []string{"http/1.1", "postgresql"}, // so that no client chooses HTTP/2
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			return a.leaf(hello.ServerName, host)
		},
	}
	s := &Session{}
	s.parser = incremental.New(func(r io.Reader) {
		s.serve(tls.Server(transport{nil, r, &s.records}, config), binding)
	})
	return s
}

func (s *Session) serve(conn *tls.Conn, binding *ChannelBinding) {
	if err := conn.Handshake(); err != nil {
		const advice = "The client must accept HTTP/1.1 and the authority in $SSL_CERT_FILE; " +
			"see docs/calls.md#tls"
		s.err = fmt.Errorf("%w. %s", err, advice)
		return
	}
	s.conn = conn
	s.write(s.held)
	if binding != nil {
		s.servePostgres(binding)
	} else {
		s.relay()
	}
	_ = conn.CloseWrite() // some clients wait for that; the transport cannot fail
}

// relay collects the client's plain text. It returns its size, and reports whether the client has ended the session.
func (s *Session) relay() (count int, isEnded bool) {
	for buffer := make([]byte, 16<<10); ; {
		n, err := s.conn.Read(buffer)
		s.plain.Write(buffer[:n])
		count += n
		if err != nil {
			return count, !s.isClosed
		}
	}
}

// Decrypt takes bytes from the client. It returns their plain text, and the session's own reply to them. The error
// is that of the handshake or the login.
func (s *Session) Decrypt(b []byte) (plain, reply []byte, err error) {
	if s.conn == nil {
		defer allowConstantKeys()()
	}
	s.parser.Feed(b)
	return take(&s.plain), take(&s.records), s.err
}

// Encrypt returns the bytes that carry a plain text to the client.
func (s *Session) Encrypt(plain []byte) []byte {
	s.hasReplied = true
	if s.conn == nil {
		s.held = append(s.held, plain...)
		return nil
	}
	s.write(plain)
	return take(&s.records)
}

func (s *Session) write(plain []byte) {
	_, _ = s.conn.Write(plain) // it fails only if the client has ended the session
}

// Close ends the session without a word to the client.
func (s *Session) Close() {
	s.isClosed = true
	s.parser.Stop()
}

func take(b *bytes.Buffer) []byte { return bytes.Clone(b.Next(b.Len())) }

// constant is a source of random numbers that are all the same.
type constant struct{}

func (constant) Read(b []byte) (int, error) {
	return copy(b, bytes.Repeat([]byte{0x42}, len(b))), nil
}

var debugMutex sync.Mutex

// allowConstantKeys makes Go derive key shares from [tls.Config.Rand], until the returned function is called. The
// setting is brief because programs inherit GODEBUG, and comes first so that the user's own setting wins.
func allowConstantKeys() (restore func()) {
	const name = "GODEBUG"
	debugMutex.Lock()
	old := os.Getenv(name)
	_ = os.Setenv(name, "cryptocustomrand=1,"+old) // without it, handshakes only differ
	return func() {
		_ = os.Setenv(name, old)
		debugMutex.Unlock()
	}
}

// transport carries the records of a session.
type transport struct {
	net.Conn // nil: a session needs no addresses
	input    io.Reader
	output   io.Writer
}

func (t transport) Read(b []byte) (int, error)     { return t.input.Read(b) }
func (t transport) Write(b []byte) (int, error)    { return t.output.Write(b) }
func (transport) SetWriteDeadline(time.Time) error { return nil }
