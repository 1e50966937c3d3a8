package wire

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// sessionClock is the virtual clock of one PostgreSQL session.
type sessionClock struct {
	shared Clock
	// transaction and statement are when the latest of each has begun.
	transaction, statement time.Time
	// arrival is the time of the client's latest request, until a batch has used it.
	arrival time.Time
	// held are the client's bytes that the server has yet to get. isInBatch is true if a batch has begun: that is a
	// Query, or the messages up to a Sync.
	held      []byte
	isInBatch bool
	// backslashes is as for [replaceClock].
	backslashes bool
}

func (f *postgresFramer) UseClock(c Clock) { f.clock, f.Rewriter = &sessionClock{shared: c}, f }

func (f *postgresFramer) Arrive(now time.Time) {
	if f.clock != nil {
		f.clock.arrival = now
	}
}

// Observe implements [framing.Rewriter].
func (f *postgresFramer) Observe(message []byte) {
	c, body := f.clock, message[postgresHeader:]
	mayBegin := string(body) == "BEGIN\x00" || string(body) == "COMMIT\x00" // a request may end one and begin the next
	switch {
	case message[0] == 'S':
		c.backslashes = postgresBackslashes(body, c.backslashes)
	case message[0] == 'C' && mayBegin:
		c.transaction = c.statement
	}
}

// Take sends the client's complete messages with the clock replaced, and the time before each batch. A batch
// waits until the previous one is answered, because only then is it known whether it continues a transaction.
func (f *postgresFramer) Take(b []byte, out *framing.Output) {
	const batchStarts, batchEnds = "PBDECQF", "QSF"
	c := f.clock
	c.held = append(c.held, b...)
	for message := range postgresMessages(c.held) {
		kind := message[0]
		if !c.isInBatch && strings.IndexByte(batchStarts, kind) >= 0 {
			if f.HasUnanswered() {
				c.arrival = time.Time{}
				return
			}
			f.setClock(out)
			c.isInBatch = true
		}
		c.isInBatch = c.isInBatch && strings.IndexByte(batchEnds, kind) < 0
		c.held = c.held[len(message):]
		f.Send(c.translate(message), out)
	}
}

// setClock sends the time at which a batch begins.
func (f *postgresFramer) setClock(out *framing.Output) {
	c := f.clock
	c.statement = c.shared.Tick(cmp.Or(c.arrival, time.Now()))
	c.arrival = time.Time{}
	if f.Transaction() == framing.OutsideTransaction {
		c.transaction = c.statement
	}
	if f.Transaction() == framing.OutsideTransaction || f.Transaction() == framing.InsideTransaction {
		f.SendOwn(ownStatement(setClockSQL(c.transaction, c.statement)), out)
	}
}

// translate returns a message with the clock replaced.
func (c *sessionClock) translate(message []byte) []byte {
	kind, body := message[0], message[postgresHeader:]
	if kind == 'B' && hasRelativeDate(body) {
		c.shared.NoteRealClock("a parameter such as 'now'")
	}
	start := 0
	if kind == 'P' { // the statement's name comes first
		start = bytes.IndexByte(body, 0) + 1
	}
	length := bytes.IndexByte(body[start:], 0)
	if hasQuery := kind == 'Q' || kind == 'P'; !hasQuery || length < 0 {
		return message
	}
	replaced := replaceClock(string(body[start:start+length]), c.backslashes)
	if replaced.Remaining != "" {
		c.shared.NoteRealClock(replaced.Remaining)
	}
	return postgresMessageOf(kind, string(body[:start])+replaced.SQL+string(body[start+length:]))
}

// hasRelativeDate reports whether a Bind message has a parameter such as "now". A short value follows a zero byte and
// the last byte of its length.
func hasRelativeDate(bind []byte) bool {
	const longest = len("yesterday")
	for part := range bytes.SplitSeq(bind, []byte{0}) {
		if len(part) == 0 {
			continue
		}
		length, rest := int(part[0]), part[1:]
		if length <= min(longest, len(rest)) && isRelativeDate(string(rest[:length])) {
			return true
		}
	}
	return false
}

// ownStatement returns the messages that execute a statement. It has a name, because a Query or an unnamed statement
// would discard the unnamed statement and portal of the client.
func ownStatement(sql string) []byte {
	const name, noItems, noLimit = "holdfast.clock\x00", "\x00\x00", "\x00\x00\x00\x00"
	return slices.Concat(
		postgresMessageOf('P', name+sql+"\x00"+noItems),
		postgresMessageOf('B', name+name+noItems+noItems+noItems),
		postgresMessageOf('E', name+noLimit),
		postgresMessageOf('C', "P"+name),
		postgresMessageOf('C', "S"+name),
		postgresMessageOf('S', ""),
	)
}

func postgresMessageOf(kind byte, body string) []byte {
	const lengthSize = 4
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(lengthSize+len(body))), body...)
}
