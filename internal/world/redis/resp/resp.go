// Package resp encodes commands and decodes replies of the Redis protocol, for connections that
// cannot have a client library: they are buffers in memory, or must start no goroutine.
package resp

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// Error is an error reply.
type Error string

func (e Error) Error() string { return string(e) }

// Push is a push message of RESP3.
type Push []any

// ErrIncomplete means that more bytes are needed.
var ErrIncomplete = errors.New("incomplete reply")

const maxDepth = 32

// Command encodes a command.
func Command(args ...any) []byte {
	b := fmt.Appendf(nil, "*%d\r\n", len(args))
	for _, arg := range args {
		s := fmt.Sprint(arg)
		b = fmt.Appendf(b, "$%d\r\n%s\r\n", len(s), s)
	}
	return b
}

// Parse decodes the first value of b. It returns the types that go-redis does (nil, string, int64,
// float64, bool, []any and map[any]any), or an [Error] or a [Push].
func Parse(b []byte) (value any, rest []byte, err error) { return parse(b, 0) }

func parse(b []byte, depth int) (value any, rest []byte, err error) {
	if depth > maxDepth {
		return nil, b, errMalformed
	}
	t, rest, err := Next(b)
	if err != nil || t.Size < 0 {
		return nil, rest, err
	}
	switch t.Kind {
	case '+', '(', '$':
		return string(t.Text), rest, nil
	case '=':
		return string(t.Text[min(len("txt:"), len(t.Text)):]), rest, nil
	case '-', '!':
		return Error(t.Text), rest, nil
	case '_':
		return nil, rest, nil
	case '#':
		return string(t.Text) == "t", rest, nil
	case ',':
		value, err = strconv.ParseFloat(string(t.Text), 64)
		return value, rest, err
	case ':':
		if value, err = number(b[:1+len(t.Text)]); err != nil {
			return nil, b, err
		}
		return value, rest, nil
	}
	return parseAggregate(t, rest, depth)
}

func parseAggregate(t Token, b []byte, depth int) (value any, rest []byte, err error) {
	if t.Size > int64(len(b)) {
		return nil, b, ErrIncomplete
	}
	if !isOneOf("*%~>", t.Kind) {
		return nil, b, fmt.Errorf("unknown reply type %q", t.Kind)
	}
	n := int(t.elements())
	items := make([]any, 0, min(n, 16))
	for range n {
		if value, b, err = parse(b, depth+1); err != nil {
			return nil, b, err
		}
		items = append(items, value)
	}
	switch t.Kind {
	case '>':
		return Push(items), b, nil
	case '%':
		fields := make(map[any]any, n/2)
		for i := 0; i < n; i += 2 {
			fields[fmt.Sprint(items[i])] = items[i+1]
		}
		return fields, b, nil
	}
	return items, b, nil
}

// RoundTrip sends a command on an otherwise idle connection and reads its reply.
func RoundTrip(c io.ReadWriter, args ...any) (any, error) {
	if _, err := c.Write(Command(args...)); err != nil {
		return nil, err
	}
	var received []byte
	for chunk := make([]byte, 512); ; {
		n, readErr := c.Read(chunk)
		received = append(received, chunk[:n]...)
		value, _, err := Parse(received)
		if reply, ok := value.(Error); ok {
			return nil, reply
		}
		if !errors.Is(err, ErrIncomplete) {
			return value, err
		}
		if readErr != nil {
			return nil, readErr
		}
	}
}

// Summary returns a reply as the server trace shows it.
func Summary(b []byte) string {
	switch string(b) { // the common ones need no allocation
	case "+OK\r\n":
		return "OK"
	case "_\r\n":
		return "nil"
	case ":0\r\n":
		return "0"
	case ":1\r\n":
		return "1"
	}
	line, _, _ := strings.Cut(string(b[:min(len(b), 200)]), "\r\n")
	if line == "" {
		return ""
	}
	switch line[0] {
	case '+', ':', '-', '_', ',', '#':
		if line == "_" {
			return "nil"
		}
		return line[1:]
	case '$':
		if line == "$-1" {
			return "nil"
		}
		return "bulk"
	}
	return "array"
}
