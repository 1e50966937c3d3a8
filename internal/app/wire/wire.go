package wire

import (
	"bytes"
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Effect is what a request does to data.
type Effect int

// The effects, in ascending order.
const (
	// Reads is also the effect of most Redis commands, because the server's trace knows better.
	Reads Effect = iota
	// MayWrite is a reason to inject a fault, but no evidence for a cause.
	MayWrite
	Writes
)

// Request is what a client has written to a connection between two waits.
type Request struct {
	// Text is empty for a handshake, a keepalive or an incomplete request.
	Text   string
	Shown  Phrase
	Effect Effect
	// Op is what the request does. Its objects are the first keys that it names, or the first
	// tables in upper case. It has no outcome.
	Op trace.Op
	// ComparesClock is true if a query compares a time with the database's clock, or asks for its time. Clock has all its
	// uses of that clock.
	ComparesClock bool
	Clock         trace.ClockUse
	// Parameters is a checksum of the values for its prepared statements.
	Parameters uint32
	// Moments are the times that its statements name. IsLocal is true for each that has no zone, and is read as UTC.
	Moments []trace.Moment
	IsLocal []bool
	// Parts has each command or statement, up to one more than [MaxParts].
	Parts []Part
	// Commands are the commands of a Redis request, and Database is the database that is selected for them.
	Commands [][]string
	Database int
	// Replies is how many replies [Decoder.Replies] will return for it.
	Replies int
}

// Part is one command, statement or HTTP request of a pipeline.
type Part struct {
	Op    trace.Op
	Shown Phrase
}

// MaxParts is the length of the longest pipeline whose commands are shown one by one.
const MaxParts = 8

// add appends one command, statement or HTTP request. The caller adds the verbs and objects to the request.
func (r *Request) add(text string, shown Phrase, effect Effect, op trace.Op) {
	if text == "" { // it gets a reply, and so must be recorded
		text = "(empty)"
		shown.own(text)
	}
	if len(r.Parts) <= MaxParts {
		op.MayWrite = partMayWrite(text)
		r.Parts = append(r.Parts, Part{Op: op, Shown: shown})
	}
	if r.Text != "" {
		text = "; " + text
		r.Shown.own("; ")
	}
	if len(r.Text) < maxText {
		r.Text = truncate(r.Text+text, maxText)
	}
	r.Shown.append(shown)
	r.Effect = max(r.Effect, effect)
	r.Op.Write, r.Op.MayWrite = r.Effect == Writes, r.Effect != Reads
}

// Reply summarizes the reply to one command, statement or HTTP request.
type Reply struct {
	Text  string
	Shown Phrase
	// Denied is true if a database has refused a lock that another session holds.
	Denied bool
	// Deadlock is true if a database has aborted the transaction to end a deadlock.
	Deadlock bool
	// InTransaction is true if a transaction is open afterwards.
	InTransaction bool
	// RealTime is the name of a column in upper case that has the real time and seems to belong to a lease, or "".
	RealTime string
	Changes
}

// plainReply returns a reply that has none of the application's data.
func plainReply(text string) Reply {
	r := Reply{Text: printable(text)}
	r.Shown.own(r.Text)
	return r
}

// Decoder follows one connection. The bytes in each direction may be split anywhere.
type Decoder interface {
	// Request decodes bytes from the client.
	Request(b []byte) Request
	// Replies decodes bytes from the server, and returns the replies that they complete, in the
	// order of their requests. Handshakes, keepalives and notifications have none.
	Replies(b []byte) []Reply
}

// stream has the bytes of one direction that are not decoded yet.
type stream struct {
	data     []byte
	searched int // how many bytes are known to have no line feed
}

func (s *stream) write(b []byte) { s.data = append(s.data, b...) }

// take removes n bytes, or as many as there are.
func (s *stream) take(n int) []byte {
	n = min(n, len(s.data))
	taken := s.data[:n]
	s.data, s.searched = s.data[n:], max(s.searched-n, 0)
	return taken
}

// line removes a line and its ending. It reports false if the line is incomplete.
func (s *stream) line() (string, bool) {
	i := bytes.IndexByte(s.data[s.searched:], '\n')
	if i < 0 {
		s.searched = len(s.data)
		return "", false
	}
	line := s.take(s.searched + i + 1)
	return strings.TrimSuffix(string(line[:len(line)-1]), "\r"), true
}
