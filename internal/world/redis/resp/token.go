package resp

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// The type bytes of RESP2 and RESP3.
const (
	simpleKinds    = "+-:_,#("
	bulkKinds      = "$=!"
	aggregateKinds = "*%~>|"
)

func isOneOf(kinds string, kind byte) bool { return strings.IndexByte(kinds, kind) >= 0 }

var errMalformed = errors.New("malformed reply")

// Token is a simple value, a bulk string, or the header of an aggregate.
type Token struct {
	Kind byte   // the type byte
	Text []byte // of a simple value or a bulk string; part of the input
	// Size is the declared length of a bulk string or an aggregate. It is negative for a null of RESP2.
	Size int64
}

// Next decodes the first token of b. It takes an unknown type for an aggregate.
func Next(b []byte) (t Token, rest []byte, err error) {
	line, rest, ok := bytes.Cut(b, []byte("\r\n"))
	if !ok {
		return Token{}, b, ErrIncomplete
	}
	if len(line) == 0 {
		return Token{}, b, errMalformed
	}
	t.Kind = line[0]
	if isOneOf(simpleKinds, t.Kind) {
		t.Text = line[1:]
		return t, rest, nil
	}
	if t.Size, err = number(line); err != nil {
		return Token{}, b, err
	}
	if t.Size < 0 || !isOneOf(bulkKinds, t.Kind) {
		return t, rest, nil
	}
	if t.Size > int64(len(rest)-2) {
		return Token{}, b, ErrIncomplete
	}
	t.Text = rest[:t.Size]
	return t, rest[t.Size+2:], nil
}

// number parses the integer that follows the type byte of a line.
func number(line []byte) (int64, error) {
	n, err := strconv.ParseInt(string(line[1:]), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%w %.40q", errMalformed, line)
	}
	return n, nil
}

// elements returns the number of values that follow the token and belong to it.
func (t Token) elements() int64 {
	switch {
	case t.Size < 0 || isOneOf(bulkKinds, t.Kind):
		return 0
	case t.Kind == '%':
		return 2 * t.Size
	case t.Kind == '|': // attributes precede the value that they describe
		return 2*t.Size + 1
	}
	return t.Size
}

// Len returns the length of the value at the start of b: 0 if it is incomplete, and -1 if b does
// not start with one.
func Len(b []byte) int {
	if len(b) > 0 && !isOneOf(simpleKinds+bulkKinds+aggregateKinds, b[0]) {
		return -1
	}
	t, rest, err := Next(b)
	if errors.Is(err, ErrIncomplete) {
		return 0
	}
	if err != nil {
		return -1
	}
	for range t.elements() {
		n := Len(rest)
		if n <= 0 {
			return n
		}
		rest = rest[n:]
	}
	return len(b) - len(rest)
}
