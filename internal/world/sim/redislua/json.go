package redislua

import (
	"fmt"
	"math"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// jsonSettings are the cjson settings that scripts can change. They persist across scripts.
type jsonSettings struct {
	convertSparse             bool
	sparseRatio, sparseSafe   int
	encodeDepth, decodeDepth  int
	digits                    int
	keepBuffer, decodeInvalid bool
	encodeInvalid             int // index in invalidNumbers
}

var invalidNumbers = []string{"off", "on", "null"}

func newJSONSettings() jsonSettings {
	return jsonSettings{
		sparseRatio: 2, sparseSafe: 10, encodeDepth: 1000, decodeDepth: 1000, digits: 14, keepBuffer: true, decodeInvalid: true,
	}
}

func jsonLibrary(of func(*Library) *jsonSettings) map[string]function {
	return map[string]function{
		"encode": func(c call) int {
			if c.GetTop() != 1 {
				return c.argError(1, "expected 1 argument")
			}
			w := jsonWriter{call: c, jsonSettings: of(c.lib)}
			w.value(c.Get(1), 0)
			return c.pushBytes(w.out)
		},
		"decode": func(c call) int {
			if c.GetTop() != 1 {
				return c.argError(1, "expected 1 argument")
			}
			return c.pushAll(readJSON(c, of(c.lib), c.text(1)))
		},
		"encode_sparse_array": func(c call) int {
			s := of(c.lib)
			c.atMost(3)
			return c.pushAll(c.flag(1, &s.convertSparse), c.size(2, &s.sparseRatio, 0, math.MaxInt32), c.size(3, &s.sparseSafe, 0, math.MaxInt32))
		},
		"encode_max_depth":        func(c call) int { return c.only(c.size(1, &of(c.lib).encodeDepth, 1, math.MaxInt32)) },
		"decode_max_depth":        func(c call) int { return c.only(c.size(1, &of(c.lib).decodeDepth, 1, math.MaxInt32)) },
		"encode_number_precision": func(c call) int { return c.only(c.size(1, &of(c.lib).digits, 1, 14)) },
		"encode_keep_buffer":      func(c call) int { return c.only(c.flag(1, &of(c.lib).keepBuffer)) },
		"decode_invalid_numbers":  func(c call) int { return c.only(c.flag(1, &of(c.lib).decodeInvalid)) },
		"encode_invalid_numbers":  func(c call) int { return c.only(c.choice(1, &of(c.lib).encodeInvalid, invalidNumbers)) },
		// new returns another instance of the library, with its own settings.
		"new": func(c call) int {
			t, own := c.NewTable(), newJSONSettings()
			for name, f := range jsonLibrary(func(*Library) *jsonSettings { return &own }) {
				t.RawSetString(name, c.lib.function(name, f))
			}
			t.RawSetString("null", Null)
			return c.pushAll(t)
		},
	}
}

func (c call) atMost(arguments int) {
	if c.GetTop() > arguments {
		c.argError(arguments+1, "found too many arguments")
	}
}

// only returns v from a settings function that takes at most one argument.
func (c call) only(v lua.LValue) int {
	c.atMost(1)
	return c.pushAll(v)
}

// size updates a numeric setting if argument n is given, and returns its value.
func (c call) size(n int, setting *int, least, most int) lua.LValue {
	if c.Get(n) != lua.LNil {
		v := int(int32(c.integer(n)))
		if v < least || v > most {
			c.argError(1, "expected integer between %d and %d", least, most)
		}
		*setting = v
	}
	return lua.LNumber(*setting)
}

func (c call) flag(n int, setting *bool) lua.LValue {
	v := 0
	if *setting {
		v = 1
	}
	c.choice(n, &v, invalidNumbers[:2])
	*setting = v == 1
	return lua.LBool(*setting)
}

// choice updates a setting whose value is one of words. The first two can also be given as false and true.
func (c call) choice(n int, setting *int, words []string) lua.LValue {
	switch v := c.Get(n).(type) {
	case *lua.LNilType:
	case lua.LBool:
		*setting = 0
		if v {
			*setting = 1
		}
	default:
		word := c.text(n)
		*setting = slices.Index(words, word)
		if *setting < 0 {
			*setting = 0
			c.argError(n, "invalid option '%s'", word)
		}
	}
	if *setting < 2 {
		return lua.LBool(*setting == 1)
	}
	return lua.LString(words[*setting])
}

// jsonWriter is the state of a call to cjson.encode.
type jsonWriter struct {
	call
	*jsonSettings
	out []byte
}

func (w *jsonWriter) add(s string) { w.out = append(w.out, s...) }

func (w *jsonWriter) refuse(v lua.LValue, why string) {
	w.raise("Cannot serialise %s: %s", v.Type(), why)
}

func (w *jsonWriter) value(v lua.LValue, depth int) {
	switch t := v.(type) {
	case lua.LString:
		w.string(string(t))
	case lua.LNumber:
		w.number(t)
	case lua.LBool:
		w.add(t.String())
	case *lua.LTable:
		w.table(t, depth+1)
	case *lua.LNilType:
		w.add("null")
	default:
		if v != Null {
			w.refuse(v, "type not supported")
		}
		w.add("null")
	}
}

// string writes a JSON string. Like cjson, it also escapes the slash.
func (w *jsonWriter) string(s string) {
	w.out = append(w.out, '"')
	for _, b := range []byte(s) {
		if i := strings.IndexByte("\"\\/\b\f\n\r\t", b); i >= 0 {
			w.out = append(w.out, '\\', `"\/bfnrt`[i])
		} else if b < ' ' || b == 0x7f {
			w.out = fmt.Appendf(w.out, `\u%04x`, b)
		} else {
			w.out = append(w.out, b)
		}
	}
	w.out = append(w.out, '"')
}

func (w *jsonWriter) number(v lua.LNumber) {
	switch f := float64(v); {
	case notFinite(f) == "":
		w.add(FormatG(f, w.digits))
	case w.encodeInvalid == 0:
		w.refuse(v, "must not be NaN or Inf")
	case w.encodeInvalid == 2:
		w.add("null")
	default:
		w.add(strings.TrimPrefix(notFinite(f), map[bool]string{true: "-"}[math.IsNaN(f)]))
	}
}

// table writes an array if t is not empty and all its keys are positive integers, and an object otherwise.
func (w *jsonWriter) table(t *lua.LTable, depth int) {
	if depth > w.encodeDepth {
		w.raise("Cannot serialise, excessive nesting (%d)", depth)
	}
	if size := w.arraySize(t); size > 0 {
		w.out = append(w.out, '[')
		for i := 1; i <= size; i++ {
			if i > 1 {
				w.out = append(w.out, ',')
			}
			w.value(t.RawGet(lua.LNumber(i)), depth)
		}
		w.out = append(w.out, ']')
		return
	}
	mark := byte('{')
	for k, v := range w.lib.Pairs(t) {
		w.out = append(w.out, mark)
		mark = ','
		switch key := k.(type) {
		case lua.LString:
			w.string(string(key))
		case lua.LNumber:
			w.out = append(w.out, '"')
			w.number(key)
			w.out = append(w.out, '"')
		default:
			w.refuse(k, "table key must be a number or string")
		}
		w.out = append(w.out, ':')
		w.value(v, depth)
	}
	if mark == '{' {
		w.out = append(w.out, mark)
	}
	w.out = append(w.out, '}')
}

// arraySize returns the length of a table that is an array, or -1. An excessively sparse array is an
// error by default.
func (w *jsonWriter) arraySize(t *lua.LTable) int {
	most, items := 0, 0
	for k := range w.lib.Pairs(t) {
		n, ok := k.(lua.LNumber)
		if !ok || float64(n) != math.Floor(float64(n)) || n < 1 {
			return -1
		}
		most = max(most, int(Integer(float64(n))))
		items++
	}
	if w.sparseRatio > 0 && most > items*w.sparseRatio && most > w.sparseSafe {
		if !w.convertSparse {
			w.refuse(t, "excessively sparse array")
		}
		return -1
	}
	return most
}
