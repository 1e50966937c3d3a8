package redislua

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// baseLibrary has the base functions in which gopher-lua differs from Redis's Lua.
var baseLibrary = map[string]function{
	textName: func(c call) int {
		v := c.Get(1)
		if n, ok := v.(lua.LNumber); ok {
			s, _ := Text(n)
			v = lua.LString(s)
		}
		return c.pushAll(v)
	},
	boundName: func(c call) int {
		if n, ok := Number(c.Get(1)); ok {
			return c.pushNumber(n)
		}
		return c.pushAll(c.Get(1))
	},
	madeName: func(c call) int {
		c.lib.tableSizes[c.table(1)] = int(c.integer(2))
		c.SetTop(1)
		return 1
	},
	"tostring": toString,
	"tonumber": toNumber,
	"next":     func(c call) int { return c.next(&c.lib.walk) },
	"pairs": func(c call) int {
		t, w := c.table(1), &walk{}
		return c.pushAll(c.lib.function("next", func(c call) int { return c.next(w) }), t, lua.LNil)
	},
	"pcall":          protected,
	"error":          raiseValue,
	"assert":         assert,
	"setmetatable":   setMetatable,
	"getmetatable":   getMetatable,
	"rawset":         rawSet,
	"rawget":         func(c call) int { return c.pushAll(c.lib.unwrap(c.table(1)).RawGet(c.Get(2))) },
	"unpack":         unpack,
	"load":           load,
	"loadstring":     func(c call) int { return c.load(c.text(1), c.Get(2)) },
	"collectgarbage": collectGarbage,
	"gcinfo":         func(c call) int { return c.refuse("gcinfo") },
}

// fail raises an error without a source position.
func (c call) fail(msg string) int {
	c.Error(lua.LString(msg), 0)
	return 0
}

// refuse raises the error for a feature that is not simulated.
func (c call) refuse(what string) int { return c.fail(c.lib.server.Cannot(what)) }

// raiseValue implements error. It prefixes a message with the position of the caller at the given level.
func raiseValue(c call) int {
	v, level := c.Get(1), c.optional(2, 1)
	if s, ok := Text(v); ok && level > 0 {
		v = lua.LString(place(c.LState, int(level)) + s)
	}
	c.Error(v, 0)
	return 0
}

func assert(c call) int {
	if c.GetTop() == 0 {
		return c.argError(1, "value expected")
	}
	if lua.LVAsBool(c.Get(1)) {
		return c.GetTop()
	}
	msg := "assertion failed!"
	if c.Get(2) != lua.LNil {
		msg = c.text(2)
	}
	return c.raise("%s", msg)
}

// toString implements tostring. Tables and functions get a sequence number in place of their address.
func toString(c call) int {
	if c.GetTop() == 0 {
		return c.argError(1, "value expected")
	}
	v := c.Get(1)
	if f := c.GetMetaField(v, "__tostring"); f != lua.LNil {
		c.Push(f)
		c.Push(v)
		c.Call(1, 1)
		return 1
	}
	if s, ok := Text(v); ok {
		return c.pushText(s)
	}
	switch v.Type() {
	case lua.LTNil, lua.LTBool:
		return c.pushText(v.String())
	}
	if v == Null {
		return c.pushText("userdata: (nil)")
	}
	n, ok := c.lib.names[v]
	if !ok {
		n = len(c.lib.names) + 1
		c.lib.names[v] = n
	}
	return c.pushText(fmt.Sprintf("%s: 0x%012x", v.Type(), 0x7f0000000000+16*n))
}

func toNumber(c call) int {
	base := c.optionalInt32(2, 10)
	if base == 10 {
		if c.GetTop() == 0 {
			return c.argError(1, "value expected")
		}
		if v, ok := Number(c.Get(1)); ok {
			return c.pushNumber(v)
		}
		return c.pushAll(lua.LNil)
	}
	s := strings.Trim(cString(c.text(1)), space)
	if base < 2 || base > 36 {
		return c.argError(2, "base out of range")
	}
	digits := strings.TrimLeft(s, "+-")
	if len(s)-len(digits) > 1 {
		return c.pushAll(lua.LNil)
	}
	if base == 16 && len(digits) > 2 && strings.EqualFold(digits[:2], "0x") {
		digits = digits[2:]
	}
	n, err := strconv.ParseUint(digits, base, 64)
	if err != nil && n != math.MaxUint64 { // on overflow, n is the maximum
		return c.pushAll(lua.LNil)
	}
	if s[0] == '-' {
		n = -n
	}
	return c.pushNumber(float64(n))
}

// walk is a script's position in an iteration over a table.
type walk struct {
	table *lua.LTable
	keys  []lua.LValue
	at    int
}

// next implements next. The walk caches the keys, so that their order is not recomputed for each call.
func (c call) next(w *walk) int {
	t, after := c.lib.unwrap(c.table(1)), c.Get(2)
	if after == lua.LNil || w.table != t || w.at >= len(w.keys) || w.keys[w.at] != after {
		*w = walk{table: t, at: -1, keys: w.keys[:0]}
		for k := range c.lib.Pairs(t) {
			w.keys = append(w.keys, k)
		}
		if after != lua.LNil {
			if w.at = slices.Index(w.keys, after); w.at < 0 {
				return c.fail("invalid key to 'next'")
			}
		}
	}
	for w.at++; w.at < len(w.keys); w.at++ {
		k := w.keys[w.at]
		if v := t.RawGet(k); v != lua.LNil {
			return c.pushAll(k, v)
		}
	}
	return c.pushAll(lua.LNil)
}

// protected implements pcall. For an error reply it returns the message instead of the table.
func protected(c call) int {
	if c.GetTop() == 0 {
		return c.argError(1, "value expected")
	}
	if f := c.Get(1); f.Type() != lua.LTFunction && c.GetMetaField(f, "__call") == lua.LNil {
		return c.pushAll(lua.LFalse, lua.LString("attempt to call a "+f.Type().String()+" value"))
	}
	// With an error handler, the VM preserves the variables of the functions that the error does not unwind.
	if err := c.PCall(c.GetTop()-1, lua.MultRet, c.lib.identity); err != nil {
		return c.pushAll(lua.LFalse, errorText(err))
	}
	c.Insert(lua.LTrue, 1)
	return c.GetTop()
}

func errorText(err error) lua.LValue {
	var api *lua.ApiError
	if !errors.As(err, &api) {
		return lua.LString(err.Error())
	}
	if t, ok := api.Object.(*lua.LTable); ok {
		if text, ok := Text(t.RawGetString("err")); ok {
			return lua.LString(text)
		}
	}
	if s, ok := api.Object.(lua.LString); ok {
		return lua.LString(Words(string(s)))
	}
	return api.Object
}

func unpack(c call) int {
	t := c.table(1)
	from := int64(c.optionalInt32(2, 1))
	to := int64(c.optionalInt32(3, c.lib.unwrap(t).Len()))
	if from > to {
		return 0
	}
	n := to - from + 1
	if n <= 0 || n+int64(c.GetTop()) > maxStack {
		return c.raise("too many results to unpack")
	}
	for i := from; i <= to; i++ {
		c.Push(t.RawGet(lua.LNumber(i)))
	}
	return int(n)
}

func load(c call) int {
	f := c.Get(1)
	if f.Type() != lua.LTFunction {
		return c.wrongType(1, "function")
	}
	var source strings.Builder
	for {
		c.Push(f)
		c.Call(0, 1)
		piece, ok := Text(c.Get(-1))
		c.Pop(1)
		if !ok || piece == "" {
			return c.load(source.String(), c.Get(2))
		}
		source.WriteString(piece)
	}
}

// load compiles source code that a script has built.
func (c call) load(source string, name lua.LValue) int {
	chunk, ok := Text(name)
	if !ok {
		chunk = source
	}
	chunk = strings.TrimPrefix(strings.TrimPrefix(chunk, "="), "@")
	if !ok {
		first, _, more := strings.Cut(chunk, "\n")
		if more {
			first += "..."
		}
		chunk = `[string "` + first + `"]`
	}
	p, err := Compile(source, chunk)
	if err != nil {
		return c.pushAll(lua.LNil, lua.LString(err.Error()))
	}
	return c.pushAll(c.lib.Function(p))
}

// Function returns a compiled script as a function with the scripts' globals.
func (lib *Library) Function(s *Script) *lua.LFunction {
	f := lib.L.NewFunctionFromProto(s.proto)
	f.Env = lib.globals
	return f
}

// collectGarbage implements collectgarbage as a no-op. Lua's memory usage is not simulated.
func collectGarbage(c call) int {
	if what := c.Get(1); what != lua.LNil && what != lua.LString("collect") && what != lua.LString("step") {
		return c.refuse("collectgarbage('" + c.text(1) + "')")
	}
	return c.pushNumber(0)
}
