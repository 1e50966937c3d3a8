package sim

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
)

// protocolError is the reply to a request after which Redis closes the connection.
func protocolError(text string) error { return errors.New("ERR Protocol error: " + text) }

// maxBulk bounds one argument, as proto-max-bulk-len does.
const maxBulk = 512 << 20

// maxInline bounds an inline command, and a line that holds a number.
const maxInline = 64 << 10

// parseCommand parses the first request in b. It returns nil arguments and no error if the request is
// incomplete. The arguments are stored in room, which must not be nil, if they fit.
func parseCommand(b string, room []string) (args []string, rest string, err error) {
	if b != "" && b[0] != '*' {
		return parseInline(b, room[:0])
	}
	n, rest, ok, err := arrayHeader.parse(b)
	if !ok {
		return nil, b, err
	}
	found := room[:0]
	for range n {
		size, after, ok, err := bulkHeader.parse(rest)
		if !ok || int64(len(after)) < size+2 {
			return nil, b, err
		}
		found = append(found, after[:size])
		rest = after[size+2:]
	}
	return slices.Clip(found), rest, nil // not nil, even if empty
}

// upper is [strings.ToUpper] without an allocation for the words that locks send most.
func upper(word string) string {
	switch word {
	case "evalsha":
		return "EVALSHA"
	case "set":
		return "SET"
	case "get":
		return "GET"
	case "del":
		return "DEL"
	case "nx":
		return "NX"
	case "px":
		return "PX"
	}
	return strings.ToUpper(word)
}

// header is a line such as "*3\r\n", with the errors that Redis has for it.
type header struct {
	mark             byte
	least, most      int64
	tooLong, invalid string // tooLong is empty if Redis keeps waiting for the end of the line
}

var (
	arrayHeader = &header{'*', math.MinInt64, math.MaxInt32, "too big mbulk count string", "invalid multibulk length"}
	bulkHeader  = &header{'$', 0, maxBulk, "", "invalid bulk length"}
)

// parse parses the header at the start of b. Like Redis, it ignores the byte after "\r".
func (h *header) parse(b string) (n int64, rest string, ok bool, err error) {
	if len(b) >= 4 && b[0] == h.mark && b[1]-'0' <= 9 && b[2] == '\r' { // fast path for one digit
		return int64(b[1] - '0'), b[4:], true, nil
	}
	end := strings.IndexByte(b[:min(len(b), maxInline+1)], '\r')
	switch {
	case end < 0 && len(b) > maxInline && h.tooLong != "":
		return 0, b, false, protocolError(h.tooLong)
	case end < 0 || end+2 > len(b):
		return 0, b, false, nil
	case b[0] != h.mark:
		return 0, b, false, protocolError("expected '" + string(h.mark) + "', got '" + b[:1] + "'")
	}
	n, ok = integer(b[1:end])
	if !ok || n < h.least || n > h.most {
		return 0, b, false, protocolError(h.invalid)
	}
	return n, b[end+2:], true, nil
}

// parseInline is parseCommand for an inline command: a line of words.
func parseInline(b string, args []string) (_ []string, rest string, err error) {
	end := strings.IndexByte(b[:min(len(b), maxInline+1)], '\n')
	switch {
	case end < 0 && len(b) > maxInline:
		return nil, b, protocolError("too big inline request")
	case end < 0:
		return nil, b, nil
	}
	for line := strings.TrimSuffix(b[:end], "\r"); ; {
		line = strings.TrimLeft(line, spaces)
		if line == "" {
			return slices.Clip(args), b[end+1:], nil
		}
		word, after, ok := cutWord(line)
		if !ok {
			return nil, b, protocolError("unbalanced quotes in request")
		}
		args, line = append(args, word), after
	}
}

const spaces = " \t\r\v\f"

// cutWord splits the first word off a line. A quotation may begin anywhere in the word, and ends it.
func cutWord(line string) (word, rest string, ok bool) {
	end := strings.IndexAny(line, " \t\r\"'")
	if end < 0 {
		return line, "", true
	}
	quote := line[end]
	if quote != '"' && quote != '\'' {
		return line[:end], line[end:], true
	}
	text := []byte(line[:end])
	for rest = line[end+1:]; rest != ""; {
		if rest[0] == quote {
			return string(text), rest[1:], len(rest) == 1 || strings.IndexByte(spaces, rest[1]) >= 0
		}
		c, size := unescape(rest, quote)
		text, rest = append(text, c), rest[size:]
	}
	return "", "", false
}

// unescape returns the first byte of a quoted text, and how many bytes stand for it.
func unescape(text string, quote byte) (c byte, size int) {
	if text[0] != '\\' || len(text) == 1 || quote == '\'' && text[1] != quote {
		return text[0], 1
	}
	if text[1] == 'x' && len(text) >= 4 {
		if n, err := strconv.ParseUint(text[2:4], 16, 8); err == nil {
			return byte(n), 4
		}
	}
	if i := strings.IndexByte("nrtba", text[1]); i >= 0 {
		return "\n\r\t\b\a"[i], 2
	}
	return text[1], 2
}
