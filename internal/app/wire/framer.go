package wire

import (
	"errors"
	"time"
)

// Framer follows one connection to a real server, and knows when the server has finished replying. It does not matter
// to a framer in which pieces the bytes come, and it keeps a bounded number of them. A framer may also implement
// [Notifier], [Streamer], [Translator] and [ClockedFramer].
type Framer interface {
	// Request takes bytes from the client.
	Request(b []byte, out *Output) error
	// Reply takes bytes from the server, up to the end of one message, and returns the rest.
	Reply(b []byte, out *Output) (rest []byte, err error)
	// Status returns the state of the connection.
	Status() Status
}

// Output collects what a framer passes on, or sends in the place of one side.
type Output struct{ ToClient, ToServer []byte }

// Status is the state of a connection.
type Status struct {
	Expecting   bool   // more bytes will come without a further request
	Optional    bool   // but the server need not send them
	Closing     bool   // the server closes the connection after this reply
	Withheld    bool   // the client has been denied TLS, and has not sent anything since
	Replaceable bool   // the connection has no state, so that a new one can take its place
	Session     uint32 // the server's ID of the connection, if it has locks
	User        string
	Database    string
}

// Notifier is a framer whose server keeps notifications for a session. The server would send them unasked, but at a
// moment of real time.
type Notifier interface {
	// FetchNotifications asks for them if the session is idle and listens, and reports whether it did.
	FetchNotifications(out *Output) bool
}

// Streamer is a framer whose server may send messages between two exchanges.
type Streamer interface {
	// IsStreaming reports whether the server may do so at present.
	IsStreaming() bool
	// Unasked takes what the server has sent since the client stopped waiting for replies.
	Unasked(b []byte, out *Output) error
}

// Translator is a framer whose messages may contain the ID of another session. The client of a resumed [Login] knows
// another ID than the server does.
type Translator interface {
	// TranslateRequest returns a request with the IDs that the server knows.
	TranslateRequest(b []byte, resumed []*Login) []byte
	// TranslateReply puts the IDs that the clients know into a complete reply.
	TranslateReply(b []byte, resumed []*Login)
}

// ClockedFramer is a framer that can replace the server's clock in its session.
type ClockedFramer interface {
	Framer
	// UseClock makes the session use a clock. It is called before the first request.
	UseClock(Clock)
	// Arrive notes the time of a request, which may be queued before it is sent.
	Arrive(now time.Time)
}

// Clock is the virtual clock that all sessions of a run share.
type Clock interface {
	// Tick returns what the clock shows for a request.
	Tick(now time.Time) time.Time
	// NoteRealClock notes a part of a query that reads the real clock.
	NoteRealClock(use string)
}

// Unsupported names a use of a protocol that no framer can follow.
type Unsupported string

func (u Unsupported) Error() string { return string(u) + " is not supported" }

// Is reports whether the target is [errors.ErrUnsupported].
func (Unsupported) Is(target error) bool { return target == errors.ErrUnsupported }

// ErrTLS is the error of a client that requires TLS. It is ErrDeclinedTLS if the runner can grant that.
const (
	ErrTLS         = Unsupported("TLS")
	ErrDeclinedTLS = Unsupported("TLS to this database")
)

// CanGrantTLS reports whether the framer for a server can follow a client to which TLS has been granted.
func CanGrantTLS(protocol string, isManaged bool) bool { return isManaged || protocol == Postgres }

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
