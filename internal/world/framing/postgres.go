package framing

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
)

// Postgres follows a PostgreSQL server through the client's messages, and matches each with the last
// one that answers it.
type Postgres struct {
	// Server is the other end, and Rewriter may be nil.
	Server   Server
	Rewriter Rewriter

	state          Status
	started        bool
	sent, received Scanner

	current byte   // the kind of the message that is being answered, or 0
	queue   []byte // the kinds of those behind it
	flushes int    // how many of those make the server send its answers
	// clientsTurn is set while the answer to current waits for a password or the end of COPY's data.
	clientsTurn bool
	failed      bool // the server ignores messages up to the next Sync

	// listens is set once the client has sent LISTEN.
	listens bool
	// transaction is the server's latest transaction status, and isIdle is true if it has got no message since.
	transaction byte
	isIdle      bool
	// own is set while the server answers holdfast's own messages.
	own bool
}

// Rewriter changes a client's messages after the first one.
type Rewriter interface {
	// Take gets the client's bytes, and passes them on with [Postgres.Send] when it sees fit. It is also called
	// without bytes whenever the server has become ready for a query.
	Take(b []byte, out *Output)
	// Observe gets the start of each message of the server.
	Observe(message []byte)
}

// These are the transaction statuses in which a session accepts any statement.
const OutsideTransaction, InsideTransaction = 'I', 'T'

// ownAnswers are the kinds of message that answer holdfast's own messages. A notification or an error that comes
// in between is for the client.
const ownAnswers = "123CZ"

// maxStartup is the length of the longest first message that PostgreSQL accepts.
const maxStartup = 10_004

var (
	postgresStartup = Format{
		Header: 4, Kept: maxStartup, Size: func(h []byte) int { return min(postgresLength(h), maxStartup+1) },
	}
	postgresMessage = Format{Header: 5, Kept: 40, Size: func(h []byte) int { return 1 + postgresLength(h[1:]) }}
)

func postgresLength(b []byte) int { return int(binary.BigEndian.Uint32(b) & (1<<30 - 1)) }

// postgresAnswers has no real answer for Terminate: the server closes the connection.
var postgresAnswers = map[byte]string{'P': "1", 'B': "2", 'C': "3", 'D': "Tn", 'E': "CIs", 'S': "Z", 'Q': "Z", 'F': "Z", 'X': "\x00"}

func flushes(kind byte) bool { return strings.IndexByte("SQFHX", kind) >= 0 }

// Request implements [Framer].
func (f *Postgres) Request(b []byte, out *Output) error {
	var message []byte
	for !f.started && len(b) > 0 {
		f.state.Withheld = false
		if f.sent.length == 0 && b[0] != 0 { // no length is that large
			return ErrTLS
		}
		if message, b = f.sent.Scan(b, postgresStartup); message == nil {
			continue
		}
		if err := f.start(message, out); err != nil {
			return err
		}
	}
	if f.Rewriter == nil {
		f.Send(b, out)
	} else {
		f.Rewriter.Take(b, out)
	}
	return nil
}

// Send passes bytes to the server, and notes the answers that they call for.
func (f *Postgres) Send(b []byte, out *Output) {
	var message []byte
	out.ToServer = append(out.ToServer, b...)
	for len(b) > 0 {
		if message, b = f.sent.Scan(b, postgresMessage); message != nil && message[0] != 'd' { // CopyData has no answer
			f.queue = append(f.queue, message[0])
			if flushes(message[0]) {
				f.flushes++
			}
			f.advance()
		}
	}
}

// SendOwn is like [Postgres.Send] for messages that end with a Sync, and whose answers the client does not get.
func (f *Postgres) SendOwn(b []byte, out *Output) {
	f.own = true
	f.Send(b, out)
}

// HasUnanswered reports whether the server has yet to answer a message.
func (f *Postgres) HasUnanswered() bool { return f.current != 0 || len(f.queue) > 0 }

// Transaction returns the server's latest transaction status.
func (f *Postgres) Transaction() byte { return f.transaction }

// Listens reports whether the client has sent LISTEN.
func (f *Postgres) Listens() bool { return f.listens }

// startupHeader is the length of a first message up to its parameters.
const startupHeader = 8

// IsPostgresTLSRequest reports whether a client's first message asks for TLS.
func IsPostgresTLSRequest(message []byte) bool {
	return string(message) == "\x00\x00\x00\x08\x04\xd2\x16\x2f"
}

// start handles a connection's first message. It declines a request for encryption.
func (f *Postgres) start(message []byte, out *Output) error {
	const gssapi = "\x04\xd2\x16\x30"
	if isTLS := IsPostgresTLSRequest(message); isTLS || string(message[4:]) == gssapi {
		out.ToClient, f.state.Withheld = append(out.ToClient, 'N'), isTLS
		return nil
	}
	f.started, f.current = true, 'Q'
	for pair := range slices.Chunk(strings.Split(string(message[min(startupHeader, len(message)):]), "\x00"), 2) {
		switch pair[0] {
		case "user":
			f.state.User = pair[len(pair)-1]
		case "database":
			f.state.Database = pair[len(pair)-1]
		}
	}
	switch {
	case f.state.User == "": // a request to cancel a query
	case f.Server.Managed:
		message = withDatabase(message, ManagedPostgresName)
	case f.Server.Clone != "":
		if cmp.Or(f.state.Database, f.state.User) != f.Server.Database {
			return Unsupported("another database than the cloned one")
		}
		message = withDatabase(message, f.Server.Clone)
	}
	out.ToServer = append(out.ToServer, message...)
	return nil
}

// withDatabase returns a first message that selects a database. Of repeated parameters, the last counts.
func withDatabase(message []byte, name string) []byte {
	message = slices.Concat(message[:len(message)-1], []byte("database\x00"+name+"\x00\x00"))
	binary.BigEndian.PutUint32(message, uint32(len(message)))
	return message
}

// advance takes messages off the queue until one needs an answer. A client may have sent the data
// of a COPY before the server asks for it.
func (f *Postgres) advance() {
	for len(f.queue) > 0 && (f.current == 0 || f.clientsTurn) {
		kind := f.queue[0]
		f.queue, f.isIdle = f.queue[1:], false
		if flushes(kind) {
			f.flushes--
		}
		switch {
		case f.clientsTurn: // COPY ignores Sync and Flush
			f.clientsTurn = kind == 'S' || kind == 'H'
		case f.failed && kind != 'S' && kind != 'X':
		case postgresAnswers[kind] != "":
			f.current, f.failed = kind, false
		}
	}
}

// Reply implements [Framer].
func (f *Postgres) Reply(b []byte, out *Output) (rest []byte, err error) {
	message, rest := f.received.Scan(b, postgresMessage)
	if isOwn := f.own && strings.IndexByte(ownAnswers, f.received.start[0]) >= 0; !isOwn {
		out.ToClient = append(out.ToClient, b[:len(b)-len(rest)]...)
	}
	if message == nil {
		return rest, nil
	}
	if message[0] == 'Z' {
		f.transaction, f.isIdle, f.own = message[len(message)-1], true, false
	}
	if f.Rewriter != nil {
		f.Rewriter.Observe(message)
	}
	const authenticated, finalSASL = 0, 12
	f.listens = f.listens || message[0] == 'C' && bytes.Equal(message[5:], []byte("LISTEN\x00"))
	switch kind, body := message[0], message[5:]; {
	case kind == 'A' && !f.listens:
		return rest, Unsupported("LISTEN inside a function")
	case kind == 'W':
		return rest, Unsupported("streaming replication")
	case kind == 'K' && len(body) >= 4:
		f.state.Session = binary.BigEndian.Uint32(body)
	case kind == 'G', kind == 'R' && len(body) >= 4 && body[3] != authenticated && body[3] != finalSASL:
		f.clientsTurn = true
	case kind == 'E' && !flushes(f.current):
		f.current, f.failed = 0, true
	case strings.IndexByte(postgresAnswers[f.current], kind) >= 0:
		f.current = 0
	}
	f.advance()
	if f.Rewriter != nil && message[0] == 'Z' {
		f.Rewriter.Take(nil, out)
	}
	return rest, nil
}

// FetchNotifications sends a Sync for an idle client that listens, and reports whether it did. A server sends the
// notifications of all committed transactions before it answers that.
func (f *Postgres) FetchNotifications(out *Output) bool {
	isBetweenTransactions := f.isIdle && f.transaction == OutsideTransaction
	if !f.listens || !isBetweenTransactions || f.sent.length > 0 {
		return false
	}
	out.ToServer = append(out.ToServer, "S\x00\x00\x00\x04"...)
	f.current, f.isIdle, f.own = 'S', false, true
	return true
}

// Status implements [Framer].
func (f *Postgres) Status() Status {
	f.state.Expecting = f.current != 0 && !f.clientsTurn && (flushes(f.current) || f.flushes > 0)
	return f.state
}
