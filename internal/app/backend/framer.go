package backend

import (
	"errors"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// framer knows when a server has finished replying. It does not matter to a framer in which pieces
// the bytes come, and it keeps a bounded number of them.
type framer interface {
	// request takes bytes from the client.
	request(b []byte, out *output) error
	// reply takes bytes from the server, up to the end of one message, and returns the rest.
	reply(b []byte, out *output) (rest []byte, err error)
	// status returns the state of the connection.
	status() status
}

// output collects what a framer passes on, or says in the place of one side.
type output struct{ toClient, toServer []byte }

type status struct {
	expecting bool   // more bytes will come without a further request
	optional  bool   // but the server need not send them
	closing   bool   // the server closes the connection after this reply
	withheld  bool   // the client has been denied TLS, and has not sent anything since
	session   uint32 // the server's ID of the connection, if it has locks
	user      string
	database  string
}

func newFramer(s Server) framer {
	switch s.Protocol {
	case wire.Postgres:
		return &postgresFramer{server: s}
	case wire.MySQL:
		return &mysqlFramer{}
	}
	return &httpFramer{}
}

// unsupported names a use of a protocol that no framer can follow.
type unsupported string

func (u unsupported) Error() string      { return string(u) + " is not supported" }
func (unsupported) Is(target error) bool { return target == errors.ErrUnsupported }

const errTLS = unsupported("TLS")

// scanner splits a stream into messages whose header has their length.
type scanner struct {
	start  []byte // of the current message
	length int    // how much of it has been seen
}

// format describes such messages.
type format struct {
	header int
	// size returns the length of a message, including its header.
	size func(header []byte) int
	// kept is how much of a message matters.
	kept int
}

// scan consumes b up to the end of a message. If it reaches that, it returns the start of the
// message, which is valid until the next call.
func (s *scanner) scan(b []byte, f format) (start, rest []byte) {
	if s.length == 0 {
		s.start = s.start[:0]
	}
	b = s.consume(b, f.header, f.kept)
	if s.length < f.header {
		return nil, b
	}
	size := max(f.size(s.start), f.header)
	b = s.consume(b, size, f.kept)
	if s.length < size {
		return nil, b
	}
	s.length = 0
	return s.start, b
}

func (s *scanner) consume(b []byte, upTo, kept int) (rest []byte) {
	n := min(max(upTo-s.length, 0), len(b))
	s.start = append(s.start, b[:min(n, kept-len(s.start))]...)
	s.length += n
	return b[n:]
}
