package redislua

import (
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// searchLibrary has the string functions that take patterns.
var searchLibrary = map[string]function{
	"find":   func(c call) int { return c.search(true) },
	"match":  func(c call) int { return c.search(false) },
	"gmatch": eachMatch,
	"gsub":   replace,
}

// search implements string.find and string.match.
func (c call) search(find bool) int {
	plain := c.text(2)
	m := &matcher{call: c, s: c.text(1), p: cString(plain)}
	from := c.optional(3, 1)
	if from < 0 {
		from += int64(len(m.s)) + 1
	}
	at := int(min(max(from-1, 0), int64(len(m.s))))
	if find && (lua.LVAsBool(c.Get(4)) || !strings.ContainsAny(m.p, "^$*+?.([%-")) {
		found := strings.Index(m.s[at:], plain)
		if found < 0 {
			return c.pushAll(lua.LNil)
		}
		return c.pushAll(lua.LNumber(at+found+1), lua.LNumber(at+found+len(plain)))
	}
	begins, end := m.from(at)
	switch {
	case end < 0:
		return c.pushAll(lua.LNil)
	case find:
		return c.pushAll(append([]lua.LValue{lua.LNumber(begins + 1), lua.LNumber(end)}, m.values(begins, end, false)...)...)
	}
	return c.pushAll(m.values(begins, end, true)...)
}

// from returns the first match at or after at. An anchored pattern matches only at that index.
func (m *matcher) from(at int) (from, end int) {
	anchored := strings.HasPrefix(m.p, "^")
	p := 0
	if anchored {
		p = 1
	}
	for ; at <= len(m.s); at++ {
		m.captures = m.captures[:0]
		if end := m.match(at, p); end >= 0 {
			return at, end
		}
		if anchored {
			break
		}
	}
	return 0, -1
}

func eachMatch(c call) int {
	s, p, at := c.text(1), cString(c.text(2)), 0
	return c.pushAll(c.lib.function("?", func(c call) int {
		m := &matcher{call: c, s: s, p: p}
		for ; at <= len(s); at++ { // gmatch does not treat ^ as an anchor
			m.captures = m.captures[:0]
			end := m.match(at, 0)
			if end < 0 {
				continue
			}
			from := at
			at = end
			if end == from { // advance past an empty match, or it would repeat
				at++
			}
			return c.pushAll(m.values(from, end, true)...)
		}
		return 0
	}))
}

// replace implements string.gsub.
func replace(c call) int {
	m := &matcher{call: c, s: c.text(1), p: cString(c.text(2))}
	with := c.Get(3)
	switch with.Type() {
	case lua.LTString, lua.LTNumber, lua.LTTable, lua.LTFunction:
	default:
		return c.argError(3, "string/function/table expected")
	}
	most := int64(c.optionalInt32(4, len(m.s)+1))
	anchored := strings.HasPrefix(m.p, "^")
	p := 0
	if anchored {
		p = 1
	}
	var out []byte
	at, count := 0, int64(0)
	for count < most {
		m.captures = m.captures[:0]
		end := m.match(at, p)
		if end >= 0 {
			count++
			out = append(out, m.replacement(with, at, end)...)
		}
		switch {
		case end > at:
			at = end
		case at < len(m.s):
			out = append(out, m.s[at])
			at++
		default:
			at++
		}
		if at > len(m.s) || anchored {
			break
		}
	}
	if at < len(m.s) {
		out = append(out, m.s[at:]...)
	}
	return c.pushAll(lua.LString(out), lua.LNumber(count))
}

// replacement returns the text that replaces a match.
func (m *matcher) replacement(with lua.LValue, from, end int) string {
	var v lua.LValue
	switch w := with.(type) {
	case *lua.LTable:
		v = m.GetTable(w, m.value(0, from, end))
	case *lua.LFunction:
		m.Push(w)
		args := m.values(from, end, true)
		m.pushAll(args...)
		m.Call(len(args), 1)
		v = m.Get(-1)
		m.Pop(1)
	default:
		text, _ := Text(with)
		return m.fill(text, from, end)
	}
	if v == lua.LNil || v == lua.LFalse {
		return m.s[from:end]
	}
	text, ok := Text(v)
	if !ok {
		m.raise("invalid replacement value (a %s)", v.Type())
	}
	return text
}

// fill expands %1 to %9 in text to the captures, and %0 to the whole match.
func (m *matcher) fill(text string, from, end int) string {
	if !strings.Contains(text, "%") {
		return text
	}
	var out strings.Builder
	for i := 0; i < len(text); i++ {
		if text[i] != '%' {
			out.WriteByte(text[i])
			continue
		}
		i++
		switch {
		case i == len(text):
			out.WriteByte(0) // C reads the terminating NUL
		case text[i] == '0':
			out.WriteString(m.s[from:end])
		case text[i] > '0' && text[i] <= '9':
			s, _ := Text(m.value(int(text[i]-'1'), from, end))
			out.WriteString(s)
		default:
			out.WriteByte(text[i])
		}
	}
	return out.String()
}
