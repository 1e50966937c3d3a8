package backend

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// sessionClock is the virtual clock of one PostgreSQL session.
type sessionClock struct {
	shared *virtualClock
	// transaction and statement are when the latest of each has begun.
	transaction, statement time.Time
	// incomplete is the start of the client's next message.
	incomplete []byte
	// backslashes is as for [wire.ReplaceClock].
	backslashes bool
}

// arrive notes the time of a request, which may be queued before it is sent.
func (c *sessionClock) arrive(now time.Time) { c.statement = c.shared.tick(now) }

// observe follows a message of the server.
func (c *sessionClock) observe(message []byte) {
	body := message[postgresHeader:]
	mayBegin := string(body) == "BEGIN\x00" || string(body) == "COMMIT\x00" // a request may end one and begin the next
	switch {
	case message[0] == 'S':
		c.backslashes = wire.PostgresBackslashes(body, c.backslashes)
	case message[0] == 'C' && mayBegin:
		c.transaction = c.statement
	}
}

// withClock returns what the server gets for the client's bytes: its complete messages with the clock replaced, and
// before them the current time, if the session is between two requests.
func (f *postgresFramer) withClock(b []byte) []byte {
	c := f.clock
	messages := c.translate(b)
	acceptsStatements := f.ready == outsideTransaction || f.ready == insideTransaction
	if len(messages) == 0 || !acceptsStatements {
		return messages
	}
	if f.ready == outsideTransaction {
		c.transaction = c.statement
	}
	f.own = true
	return append(ownStatement(wire.SetClock(c.transaction, c.statement)), messages...)
}

// translate returns the messages that b completes, with the clock replaced.
func (c *sessionClock) translate(b []byte) (messages []byte) {
	c.incomplete = append(c.incomplete, b...)
	for message := range wire.PostgresMessages(c.incomplete) {
		c.incomplete = c.incomplete[len(message):]
		messages = append(messages, c.translateMessage(message)...)
	}
	return messages
}

func (c *sessionClock) translateMessage(message []byte) []byte {
	kind, body := message[0], message[postgresHeader:]
	start := 0
	if kind == 'P' { // the statement's name comes first
		start = bytes.IndexByte(body, 0) + 1
	}
	length := bytes.IndexByte(body[start:], 0)
	if hasQuery := kind == 'Q' || kind == 'P'; !hasQuery || length < 0 {
		return message
	}
	query := string(body[start : start+length])
	if use := wire.IrreplaceableClock(query); use != "" {
		c.shared.obstacle = cmp.Or(c.shared.obstacle, fmt.Errorf("a query uses %s", use))
	}
	replaced := wire.ReplaceClock(query, c.backslashes)
	return postgresMessageOf(kind, string(body[:start])+replaced+string(body[start+length:]))
}

// ownStatement returns the messages that execute a statement. It has a name, because a Query or an unnamed statement
// would discard the unnamed statement and portal of the client.
func ownStatement(sql string) []byte {
	const name, noItems, noLimit = "holdfast\x00", "\x00\x00", "\x00\x00\x00\x00"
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
