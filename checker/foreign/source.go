// Package foreign reads lock histories written by other tools (Jepsen's EDN, JSON and binary
// files, and porcupine operations as JSON) and converts them to calls for package linearize.
//
// Input that is not a lock history is rejected with the line and the reason, because
// skipping an entry could hide a violation.
//
// The EDN parser is our own: errors must name the line, and reading a million calls should not
// take longer than checking them. The EDN library for Go reports no lines and takes 40
// microseconds per map.
package foreign

import (
	"fmt"
	"io"
	"slices"
)

// errorf returns an error at the current line.
func (s *source) errorf(format string, args ...any) error {
	return s.errorAt(s.line, format, args...)
}

func (s *source) errorAt(line int, format string, args ...any) error {
	if s.err != nil {
		return s.err
	}
	return fmt.Errorf("line %d: %s", line, fmt.Sprintf(format, args...))
}

// Input limits. Real entries stay far below them.
const (
	// maxDepth of nested values: a stack trace in an :exception has a dozen.
	maxDepth = 100
	// maxToken is the longest string or word, in bytes.
	maxToken = 1 << 20
	// maxItems of one list or map.
	maxItems = 1 << 16
	// maxLine is the last line that an entry may begin in.
	maxLine = 1 << 30
	// maxTime keeps sums of times and leases within an int64.
	maxTime = int64(1) << 61
)

// entryLine returns the current line, for an entry that begins here.
func (s *source) entryLine() (int, error) {
	if s.line > maxLine {
		return 0, s.errorf("a history has at most %d lines", maxLine)
	}
	return s.line, nil
}

// source reads bytes and counts lines.
type source struct {
	r        io.Reader
	buf      []byte
	pos, end int
	line     int // of the next byte, from 1
	err      error
	// token is the text of the last word or string, valid until the next.
	token []byte
	// entry is the buffer for the items of an entry, reused by the next one.
	entry []value
	// words interns short strings.
	words map[string]string
}

func newSource(r io.Reader) *source {
	return &source{r: r, buf: make([]byte, 1<<16), line: 1, words: map[string]string{}}
}

// peek returns the next byte; ok is false at the end of the input or after a read error.
func (s *source) peek() (b byte, ok bool) {
	if s.pos < s.end {
		return s.buf[s.pos], true
	}
	return s.fill()
}

func (s *source) fill() (byte, bool) {
	for empty := 0; s.err == nil && empty < 100; empty++ {
		n, err := s.r.Read(s.buf)
		s.pos, s.end = 0, n
		if err != nil && err != io.EOF {
			s.err = fmt.Errorf("line %d: %w", s.line, err)
		}
		if n > 0 {
			return s.buf[0], true
		}
		if err == io.EOF {
			return 0, false
		}
	}
	return 0, false
}

// second returns the byte after the peeked one, or 0.
func (s *source) second() byte {
	for s.pos+1 >= s.end {
		first := s.buf[s.pos]
		n, err := s.r.Read(s.buf[1:])
		s.buf[0], s.pos, s.end = first, 0, 1+n
		if n == 0 && err != nil {
			return 0
		}
	}
	return s.buf[s.pos+1]
}

// skip consumes the peeked byte.
func (s *source) skip() {
	if s.buf[s.pos] == '\n' {
		s.line++
	}
	s.pos++
}

// itemBuffer returns the reusable buffer for the items of an entry, or nil at other depths. keep
// stores it for the next entry.
func (s *source) itemBuffer(depth int) []value {
	if depth == entryDepth {
		return s.entry[:0]
	}
	return nil
}

func (s *source) rememberEntry(depth int, items []value) {
	if depth == entryDepth {
		s.entry = items
	}
}

// entryDepth is how deep the entries of a history are nested.
const entryDepth = 1

// word returns a token as an interned string.
func (s *source) word(token []byte) string {
	if w, ok := s.words[string(token)]; ok {
		return w
	}
	w := string(token)
	if len(w) <= 64 && len(s.words) < 1<<14 {
		s.words[w] = w
	}
	return w
}

// add appends a byte to the token.
func (s *source) add(b byte) error {
	if len(s.token) >= maxToken {
		return s.errorf("a string or symbol is longer than %d bytes", maxToken)
	}
	s.token = append(s.token, b)
	return nil
}

// kind of a value.
type kind uint8

const (
	none kind = iota // nil, null
	booleanKind
	integerKind // fits in an int64
	number
	text
	keyword
	symbol
	list // a list, vector or set
	dict
	other
)

func (k kind) String() string {
	return [...]string{"nil", "true or false", "an integer", "a non-integer or out-of-range number",
		"a string", "a keyword", "a symbol", "a list", "a map", "another value"}[k]
}

// value is one value of either format. The items of a map are its keys and
// values in turn.
type value struct {
	kind  kind
	n     int64
	text  string
	items []value
}

// named returns the text of a keyword, symbol or string, and whether v is one.
func (v value) named() (string, bool) {
	return v.text, v.kind == text || v.kind == keyword || v.kind == symbol
}

func (v value) String() string {
	switch v.kind {
	case text:
		return fmt.Sprintf("%.40q", v.text)
	case keyword:
		return fmt.Sprintf(":%.40s", v.text)
	case symbol, number, other:
		return fmt.Sprintf("%.40s", v.text)
	case integerKind:
		return fmt.Sprint(v.n)
	case booleanKind:
		return fmt.Sprint(v.n == 1)
	}
	return v.kind.String()
}

// get finds the value of a key of a map.
func (v value) get(names ...string) (value, bool) {
	for i := 0; v.kind == dict && i+1 < len(v.items); i += 2 {
		key, ok := v.items[i].named()
		if !ok {
			continue
		}
		if slices.Contains(names, key) {
			return v.items[i+1], true
		}
	}
	return value{}, false
}
