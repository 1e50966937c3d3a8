package redislua

import (
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// Lua patterns are matched from left to right, with backtracking.

const (
	maxCaptures = 32
	// Special values of a capture's size.
	unclosed, position = -1, -2
)

// capture is a part of the subject matched by a parenthesized group.
type capture struct{ from, size int }

// matcher is the state of a pattern match.
type matcher struct {
	call
	s, p     string
	captures []capture
}

// match matches the pattern from index p against the subject from index s. It returns the end of the
// match, or -1.
func (m *matcher) match(s, p int) int {
	for p < len(m.p) {
		switch {
		case m.p[p] == '(' && strings.HasPrefix(m.p[p+1:], ")"):
			return m.startCapture(capture{s, position}, s, p+2)
		case m.p[p] == '(':
			return m.startCapture(capture{s, unclosed}, s, p+1)
		case m.p[p] == ')':
			return m.close(s, p+1)
		case m.p[p] == '$' && p+1 == len(m.p):
			if s == len(m.s) {
				return s
			}
			return -1
		case m.p[p] == '%' && p+1 < len(m.p) && m.p[p+1] == 'b':
			if s = m.balanced(s, p+2); s < 0 {
				return -1
			}
			p += 4
			continue
		case m.p[p] == '%' && p+1 < len(m.p) && m.p[p+1] == 'f':
			end := m.frontier(s, p+2)
			if end < 0 {
				return -1
			}
			p = end
			continue
		case m.p[p] == '%' && p+1 < len(m.p) && m.p[p+1] >= '0' && m.p[p+1] <= '9':
			c := m.captures[m.closed(m.p[p+1])]
			if c.size == position || !strings.HasPrefix(m.s[s:], m.s[c.from:c.from+c.size]) {
				return -1
			}
			s, p = s+c.size, p+2
			continue
		}
		end := m.item(p)
		repeat := byte(0)
		if end < len(m.p) {
			repeat = m.p[end]
		}
		switch repeat {
		case '?':
			if m.single(s, p, end) {
				if r := m.match(s+1, end+1); r >= 0 {
					return r
				}
			}
			p = end + 1
		case '*', '+':
			return m.maxExpand(s, p, end, repeat == '+')
		case '-':
			return m.minExpand(s, p, end)
		default:
			if !m.single(s, p, end) {
				return -1
			}
			s, p = s+1, end
		}
	}
	return s
}

// startCapture opens a capture, and removes it again if the rest does not match.
func (m *matcher) startCapture(c capture, s, p int) int {
	if len(m.captures) >= maxCaptures {
		m.raise("too many captures")
	}
	level := len(m.captures)
	m.captures = append(m.captures, c)
	r := m.match(s, p)
	if r < 0 {
		m.captures = m.captures[:level]
	}
	return r
}

func (m *matcher) close(s, p int) int {
	for i := len(m.captures) - 1; i >= 0; i-- {
		if m.captures[i].size != unclosed {
			continue
		}
		m.captures[i].size = s - m.captures[i].from
		r := m.match(s, p)
		if r < 0 {
			m.captures[i].size = unclosed
		}
		return r
	}
	m.raise("invalid pattern capture")
	return -1
}

// closed returns the index of the closed capture that a digit refers to.
func (m *matcher) closed(digit byte) int {
	i := int(digit) - '1'
	if i < 0 || i >= len(m.captures) || m.captures[i].size == unclosed {
		m.raise("invalid capture index")
	}
	return i
}

// balanced matches %b: a delimiter up to its balancing counterpart.
func (m *matcher) balanced(s, p int) int {
	if p+1 >= len(m.p) {
		m.raise("unbalanced pattern")
	}
	if s >= len(m.s) || m.s[s] != m.p[p] {
		return -1
	}
	for open, i := 1, s+1; i < len(m.s); i++ {
		switch m.s[i] {
		case m.p[p+1]:
			open--
			if open == 0 {
				return i + 1
			}
		case m.p[p]:
			open++
		}
	}
	return -1
}

// frontier matches %f: a position where the next character is in a set and the previous one is not.
func (m *matcher) frontier(s, p int) (end int) {
	if p >= len(m.p) || m.p[p] != '[' {
		m.raise("missing '[' after '%%f' in pattern")
	}
	end = m.item(p)
	before, after := byte(0), byte(0)
	if s > 0 {
		before = m.s[s-1]
	}
	if s < len(m.s) {
		after = m.s[s]
	}
	if m.set(before, p, end) || !m.set(after, p, end) {
		return -1
	}
	return end
}

func (m *matcher) maxExpand(s, p, end int, atLeastOne bool) int {
	n := 0
	for m.single(s+n, p, end) {
		n++
	}
	least := 0
	if atLeastOne {
		least = 1
	}
	for ; n >= least; n-- {
		if r := m.match(s+n, end+1); r >= 0 {
			return r
		}
	}
	return -1
}

func (m *matcher) minExpand(s, p, end int) int {
	for {
		if r := m.match(s, end+1); r >= 0 {
			return r
		}
		if !m.single(s, p, end) {
			return -1
		}
		s++
	}
}

// item returns the end of the single-character pattern item at p.
func (m *matcher) item(p int) (end int) {
	end = p + 1
	switch m.p[p] {
	case '%':
		if end >= len(m.p) {
			m.raise("malformed pattern (ends with '%%')")
		}
		return end + 1
	case '[':
		if strings.HasPrefix(m.p[end:], "^") {
			end++
		}
		for first := true; first || m.p[end] != ']'; first = false {
			if end < len(m.p) && m.p[end] == '%' {
				end++ // skip the escaped character
			}
			end++
			if end >= len(m.p) {
				m.raise("malformed pattern (missing ']')")
			}
		}
		return end + 1
	}
	return end
}

// single reports whether one character matches an item.
func (m *matcher) single(s, p, end int) bool {
	if s >= len(m.s) {
		return false
	}
	c := m.s[s]
	switch m.p[p] {
	case '.':
		return true
	case '%':
		return inClass(c, m.p[p+1])
	case '[':
		return m.set(c, p, end)
	}
	return m.p[p] == c
}

// set reports whether c is in the set between [ and ].
func (m *matcher) set(c byte, p, end int) bool {
	inside := m.p[p+1 : end-1]
	found := true
	if strings.HasPrefix(inside, "^") {
		found, inside = false, inside[1:]
	}
	for i := 0; i < len(inside); i++ {
		switch {
		case inside[i] == '%' && i+1 < len(inside):
			i++
			if inClass(c, inside[i]) {
				return found
			}
		case i+2 < len(inside) && inside[i+1] == '-':
			if inside[i] <= c && c <= inside[i+2] {
				return found
			}
			i += 2
		case inside[i] == c:
			return found
		}
	}
	return !found
}

// inClass reports whether c is in a character class such as %a. An upper-case letter negates the class.
func inClass(c, class byte) bool {
	lower := class | 0x20
	letter := c|0x20 >= 'a' && c|0x20 <= 'z'
	digit := c >= '0' && c <= '9'
	in := false
	switch lower {
	case 'a':
		in = letter
	case 'c':
		in = c < ' ' || c == 0x7f
	case 'd':
		in = digit
	case 'l':
		in = c >= 'a' && c <= 'z'
	case 'p':
		in = c > ' ' && c < 0x7f && !letter && !digit
	case 's':
		in = strings.IndexByte(space, c) >= 0
	case 'u':
		in = c >= 'A' && c <= 'Z'
	case 'w':
		in = letter || digit
	case 'x':
		in = strings.IndexByte("0123456789abcdefABCDEF", c) >= 0
	case 'z':
		in = c == 0
	default:
		return class == c
	}
	return in == (class == lower)
}

// value returns capture i. If the pattern has no captures, capture 0 is the whole match.
func (m *matcher) value(i, from, end int) lua.LValue {
	if i >= len(m.captures) {
		if i != 0 {
			m.raise("invalid capture index")
		}
		return lua.LString(m.s[from:end])
	}
	switch c := m.captures[i]; c.size {
	case unclosed:
		m.raise("unfinished capture")
		return nil
	case position:
		return lua.LNumber(c.from + 1)
	default:
		return lua.LString(m.s[c.from : c.from+c.size])
	}
}

// values returns all captures.
func (m *matcher) values(from, end int, whole bool) []lua.LValue {
	var out []lua.LValue
	for i := range m.captures {
		out = append(out, m.value(i, from, end))
	}
	if out == nil && whole {
		out = append(out, m.value(0, from, end))
	}
	return out
}
