package wire

import (
	"strconv"
	"strings"
)

// respValue is a command or a reply, with its aggregates flattened.
type respValue struct {
	kind  byte
	words []string
	kinds []byte // of each word
}

// respStream decodes RESP2 and RESP3. It keeps its place in a value, so that each byte is read once.
type respStream struct {
	stream
	// commands is true for a client's side, on which only an array is not an inline command.
	commands bool

	value respValue
	open  []aggregate
	// bulk is the type of the string whose size bytes come next, or 0.
	bulk byte
	size int
	// attributes counts the open aggregates that are attributes, which belong to no reply.
	attributes int
}

type aggregate struct {
	kind byte
	left int
}

// maxReplyWords is more than a summary has room for.
const maxReplyWords = maxText

// next returns the next value, and reports false if it is incomplete.
func (s *respStream) next() (respValue, bool) {
	for {
		if s.bulk != 0 {
			if len(s.data) < s.size+2 {
				return respValue{}, false
			}
			s.addWord(s.bulk, string(s.take(s.size + 2)[:s.size]))
			s.bulk = 0
		} else if line, ok := s.line(); !ok {
			return respValue{}, false
		} else if !s.begin(line) {
			continue
		}
		if s.endElement() {
			value := s.value
			s.value = respValue{}
			return value, true
		}
	}
}

// begin reads the first line of an element, and reports whether that is all of it.
func (s *respStream) begin(line string) bool {
	if line == "" {
		return false
	}
	kind := line[0]
	if len(s.open) == 0 {
		s.value.kind = kind
	}
	if s.commands && len(s.open) == 0 && kind != '*' {
		s.value.words = inlineWords(line)
		return true
	}
	isString, isAggregate := strings.IndexByte("$=!", kind) >= 0, strings.IndexByte("*~>%|", kind) >= 0
	n, _ := strconv.ParseInt(line[1:], 10, 30) // 0 for the types that have no length
	switch {
	case kind == '_' || n < 0 && (isString || isAggregate):
		s.addWord('_', "nil")
	case isString:
		s.bulk, s.size = kind, int(n)
		return false
	case isAggregate:
		return s.beginAggregate(kind, int(n))
	default:
		s.addWord(kind, line[1:])
	}
	return true
}

func (s *respStream) beginAggregate(kind byte, n int) (complete bool) {
	if n == 0 {
		return kind != '|'
	}
	if kind == '%' || kind == '|' {
		n *= 2
	}
	if kind == '|' {
		s.attributes++
	}
	s.open = append(s.open, aggregate{kind, n})
	return false
}

func (s *respStream) addWord(kind byte, word string) {
	if s.attributes == 0 && (s.commands || len(s.value.words) < maxReplyWords) {
		s.value.words, s.value.kinds = append(s.value.words, word), append(s.value.kinds, kind)
	}
}

// endElement closes the aggregates that an element completes, and reports whether the value is complete.
func (s *respStream) endElement() bool {
	for len(s.open) > 0 {
		last := &s.open[len(s.open)-1]
		last.left--
		if last.left > 0 {
			return false
		}
		s.open = s.open[:len(s.open)-1]
		if last.kind == '|' {
			s.attributes--
			return false
		}
	}
	return true
}

// inlineWords splits an inline command, whose words may be quoted.
func inlineWords(line string) (words []string) {
	for {
		line = strings.TrimLeft(line, " \t\r")
		if line == "" {
			return words
		}
		end := strings.IndexAny(line, " \t\r")
		if end < 0 {
			end = len(line)
		}
		word := line[:end]
		if line[0] == '"' || line[0] == '\'' {
			end = dialect{}.quotedLength(line, true)
			word = unquote(line[:end])
		}
		words, line = append(words, word), line[end:]
	}
}
