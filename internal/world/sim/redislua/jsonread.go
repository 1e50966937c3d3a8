package redislua

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	lua "github.com/yuin/gopher-lua"
)

// jsonReader is the state of a call to cjson.decode.
type jsonReader struct {
	call
	*jsonSettings
	s     string
	at    int // where the next token begins
	depth int
}

// token is a JSON token. name is the name that error messages use for it, or describes why it is invalid.
type token struct {
	name  string
	at    int
	value lua.LValue // of a string, a number, a boolean or null
}

const (
	tokenEnd    = "T_END"
	tokenString = "T_STRING"
)

// marks are the single-character tokens.
var marks = map[byte]string{
	'{': "T_OBJ_BEGIN", '}': "T_OBJ_END", '[': "T_ARR_BEGIN", ']': "T_ARR_END", ':': "T_COLON", ',': "T_COMMA",
}

func readJSON(c call, settings *jsonSettings, s string) lua.LValue {
	if len(s) >= 2 && (s[0] == 0 || s[1] == 0) {
		c.raise("JSON parser does not support UTF-16 or UTF-32")
	}
	r := jsonReader{call: c, jsonSettings: settings, s: cString(s)}
	v := r.value(r.next())
	r.want("the end", r.next(), tokenEnd)
	return v
}

// want raises an error unless the token has one of the given names.
func (r *jsonReader) want(what string, t token, names ...string) token {
	if slices.Contains(names, t.name) {
		return t
	}
	r.raise("Expected %s but found %s at character %d", what, t.name, t.at+1)
	return t
}

func (r *jsonReader) value(t token) lua.LValue {
	switch {
	case t.value != nil:
		return t.value
	case t.name == "T_OBJ_BEGIN":
		return r.object()
	case t.name == "T_ARR_BEGIN":
		return r.array()
	}
	r.want("value", t)
	return lua.LNil
}

func (r *jsonReader) descend() {
	r.depth++
	if r.depth > r.decodeDepth {
		r.raise("Found too many nested data structures (%d) at character %d", r.depth, r.at)
	}
}

func (r *jsonReader) object() lua.LValue {
	r.descend()
	table := r.NewTable()
	t := r.next()
	for more := t.name != "T_OBJ_END"; more; {
		key := r.want("object key string", t, tokenString)
		r.want("colon", r.next(), "T_COLON")
		table.RawSet(key.value, r.value(r.next()))
		if more = r.want("comma or object end", r.next(), "T_COMMA", "T_OBJ_END").name == "T_COMMA"; more {
			t = r.next()
		}
	}
	r.depth--
	return table
}

func (r *jsonReader) array() lua.LValue {
	r.descend()
	table := r.NewTable()
	t := r.next()
	for more := t.name != "T_ARR_END"; more; {
		table.Append(r.value(t))
		if more = r.want("comma or array end", r.next(), "T_COMMA", "T_ARR_END").name == "T_COMMA"; more {
			t = r.next()
		}
	}
	r.depth--
	return table
}

func (r *jsonReader) next() token {
	for r.at < len(r.s) && strings.IndexByte(" \t\n\r", r.s[r.at]) >= 0 {
		r.at++
	}
	if r.at == len(r.s) {
		return token{name: tokenEnd, at: r.at}
	}
	rest, at := r.s[r.at:], r.at
	if name := marks[rest[0]]; name != "" {
		r.at++
		return token{name: name, at: at}
	}
	for _, word := range []struct {
		text, name string
		value      lua.LValue
	}{{"true", "T_BOOLEAN", lua.LTrue}, {"false", "T_BOOLEAN", lua.LFalse}, {"null", "T_NULL", Null}} {
		if strings.HasPrefix(rest, word.text) {
			r.at += len(word.text)
			return token{word.name, at, word.value}
		}
	}
	if rest[0] == '"' {
		return r.string()
	}
	return r.number()
}

// number parses a number as C does. Unless the script has disabled them, that includes NaN, infinity and
// hexadecimal numbers, which JSON lacks.
func (r *jsonReader) number() token {
	rest := r.s[r.at:]
	begins := rest[0] == '-' || rest[0] >= '0' && rest[0] <= '9'
	odd := notJSON(rest)
	if !begins && !(r.decodeInvalid && odd) {
		return token{name: "invalid token", at: r.at}
	}
	v, n := strtod(rest)
	if n == 0 || odd && !r.decodeInvalid {
		return token{name: "invalid number", at: r.at}
	}
	t := token{"T_NUMBER", r.at, lua.LNumber(v)}
	r.at += n
	return t
}

// notJSON reports whether s begins with a number format that JSON does not allow.
func notJSON(s string) bool {
	if s[0] == '+' {
		return true
	}
	s = strings.ToLower(strings.TrimPrefix(s, "-"))
	if len(s) > 1 && s[0] == '0' {
		return s[1] == 'x' || s[1] >= '0' && s[1] <= '9'
	}
	return strings.HasPrefix(s, "inf") || strings.HasPrefix(s, "nan")
}

// string parses a string, starting at its opening quote.
func (r *jsonReader) string() token {
	at := r.at
	var out []byte
	for r.at++; ; {
		if r.at >= len(r.s) {
			return token{name: "unexpected end of string", at: r.at}
		}
		switch b := r.s[r.at]; b {
		case '"':
			r.at++
			return token{tokenString, at, lua.LString(out)}
		case '\\':
			char, size := unescape(r.s[r.at:])
			if size == 0 {
				return token{name: char, at: r.at}
			}
			out = append(out, char...)
			r.at += size
		default:
			out = append(out, b)
			r.at++
		}
	}
}

// unescape decodes the escape sequence at the start of s. If size is 0, char is an error message.
func unescape(s string) (char string, size int) {
	if len(s) > 1 && s[1] != 'u' {
		if i := strings.IndexByte(`"\/bfnrt`, s[1]); i >= 0 {
			return "\"\\/\b\f\n\r\t"[i : i+1], 2
		}
	}
	if len(s) < 2 || s[1] != 'u' {
		return "invalid escape code", 0
	}
	const wrong = "invalid unicode escape code"
	first, ok := hex4(s)
	if !ok {
		return wrong, 0
	}
	if !utf16.IsSurrogate(first) {
		return string(first), 6
	}
	second, ok := hex4(s[6:])
	pair := utf16.DecodeRune(first, second)
	if !ok || pair == utf8.RuneError {
		return wrong, 0
	}
	return string(pair), 12
}

// hex4 reads \u0041.
func hex4(s string) (r rune, ok bool) {
	if len(s) < 6 || s[0] != '\\' || s[1] != 'u' {
		return 0, false
	}
	n, err := strconv.ParseUint(s[2:6], 16, 16)
	return rune(n), err == nil
}
