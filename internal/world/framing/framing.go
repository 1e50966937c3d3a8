// Package framing finds where a real server's reply ends, so that virtual time can stand still until then. It has the
// interfaces for any protocol, and the framer of PostgreSQL, which both testers use.
package framing

import (
	"errors"
	"time"
)

// Framer follows one connection to a real server, and knows when the server has finished replying. It does not matter
// to a framer in which pieces the bytes come, and it keeps a bounded number of them. A framer may also implement
// [Notifier], [Streamer] and [Timed].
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

// Timed is a framer that needs the time of each request.
type Timed interface {
	// Arrive notes the time of a request, which may be queued before it is sent.
	Arrive(now time.Time)
}

// Host is what a connection needs from holdfast's own MySQL.
type Host interface {
	// Database returns the database that a client gets for a name, which may be empty.
	Database(name string) string
	// Seed determines the random numbers of all sessions.
	Seed() uint64
	// NoteError gets the message of each error that the server sends.
	NoteError(message string)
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
