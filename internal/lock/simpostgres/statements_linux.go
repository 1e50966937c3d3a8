package simpostgres

import (
	"encoding/binary"
	"regexp"
	"strings"

	"github.com/holdfast-io/holdfast/internal/world/framing"
	"github.com/holdfast-io/holdfast/internal/world/sim"
)

// keptText is how much of a message is read to find its keyword.
const keptText = 4096

func lengthAt(b []byte) int { return int(binary.BigEndian.Uint32(b) & (1<<30 - 1)) }

var (
	firstMessage = framing.Format{Header: 4, Kept: 8, Size: lengthAt}
	laterMessage = framing.Format{Header: 5, Kept: keptText, Size: func(h []byte) int { return 1 + lengthAt(h[1:]) }}
)

// statements finds the statements that a client executes. Connecting, preparing a statement and the empty query with
// which a pool checks a connection are no requests. It implements [sim.Protocol].
type statements struct {
	isStarted bool
	sent      framing.Scanner
	// prepared has the keyword of each prepared statement, and bound that of each portal.
	prepared, bound map[string]string
}

func newStatements() *statements {
	return &statements{prepared: map[string]string{}, bound: map[string]string{}}
}

func (s *statements) Requests(chunk []byte) (all []sim.StoreRequest) {
	const majorVersion = "\x00\x03" // a request for encryption has another
	for len(chunk) > 0 {
		var message []byte
		if !s.isStarted {
			message, chunk = s.sent.Scan(chunk, firstMessage)
			s.isStarted = message != nil && strings.HasPrefix(string(message[firstMessage.Header:]), majorVersion)
			continue
		}
		if message, chunk = s.sent.Scan(chunk, laterMessage); message == nil {
			break
		}
		if name := s.follow(message[0], string(message[laterMessage.Header:])); name != "" {
			all = append(all, sim.StoreRequest{Name: name})
		}
	}
	return all
}

// follow returns the keyword of the statement that a message executes, or "".
func (s *statements) follow(kind byte, body string) string {
	first, rest, _ := strings.Cut(body, "\x00")
	second, _, _ := strings.Cut(rest, "\x00")
	switch kind {
	case 'Q':
		return keyword(first)
	case 'P':
		s.prepared[first] = keyword(second)
	case 'B':
		s.bound[first] = s.prepared[second]
	case 'E':
		return s.bound[first]
	}
	return ""
}

// firstWord matches the first word of a statement, behind any comments and parentheses.
var firstWord = regexp.MustCompile(`(?s)^(?:[\s(;]|--[^\n]*\n|/\*.*?\*/)*([A-Za-z]*)`)

func keyword(statement string) string {
	return strings.ToUpper(firstWord.FindStringSubmatch(statement)[1])
}

// Replies takes the end of a statement for its reply. A notice may come long before it.
func (*statements) Replies(chunk []byte) []uint32 {
	const completed, failed, suspended = 'C', 'E', 's'
	var received framing.Scanner // a chunk consists of whole messages
	for len(chunk) > 0 {
		var message []byte
		if message, chunk = received.Scan(chunk, laterMessage); message == nil {
			break
		}
		if kind := message[0]; kind == completed || kind == failed || kind == suspended {
			return []uint32{0}
		}
	}
	return nil
}
