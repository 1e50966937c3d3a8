// Package redislua provides the Lua environment of Redis 8.8 on top of gopher-lua: the cjson, cmsgpack,
// struct and bit libraries, Redis's random numbers, and its conversions between numbers and strings.
// Each behaves as on a real server, including its errors; the differential test in package sim compares
// them with one.
//
// The redis table and the conversion of replies are in package sim.
package redislua

import (
	"fmt"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// Memory is the Lua state that a server keeps across scripts.
type Memory struct {
	json   jsonSettings
	random random
}

// NewMemory returns the Memory of a server that has just started.
func NewMemory() *Memory { return &Memory{json: newJSONSettings(), random: newRandom()} }

// Forget resets the libraries' settings, as SCRIPT FLUSH does. The random number generator belongs to
// the server and is not reset.
func (m *Memory) Forget() { m.json = newJSONSettings() }

// Server is the server for which a Lua state is currently running a script.
type Server interface {
	// Memory returns the state that it keeps across scripts.
	Memory() *Memory
	// Cannot records the use of a feature that is not simulated, and returns an error message.
	Cannot(what string) string
}

// Library is the Redis environment installed in one Lua state.
type Library struct {
	L      *lua.LState
	server Server
	// globals is the real table of globals. visibleGlobals is what scripts see as _G.
	globals, visibleGlobals *lua.LTable
	// sealed maps each read-only proxy to the real table.
	sealed map[*lua.LTable]*lua.LTable
	// Metatables as scripts see them.
	ofGlobals, ofStrings *lua.LTable
	// tableSizes has the number of keys with which the script constructed each table.
	tableSizes map[*lua.LTable]int
	// names has the numbers that tostring has assigned to tables and functions.
	names    map[lua.LValue]int
	walk     walk
	steps    int            // step budget of a script
	identity *lua.LFunction // returns its argument
}

// Open installs the environment in L. The redis table must already exist, because Open makes it read-only.
func Open(L *lua.LState, server Server) *Library {
	lib := &Library{
		L: L, server: server, steps: maxSteps,
		sealed: map[*lua.LTable]*lua.LTable{}, tableSizes: map[*lua.LTable]int{}, names: map[lua.LValue]int{},
	}
	lib.identity = L.NewFunction(func(*lua.LState) int { return 1 })
	lib.add("cjson", jsonLibrary(func(lib *Library) *jsonSettings { return &lib.server.Memory().json }), map[string]lua.LValue{
		"null": Null, "_NAME": lua.LString("cjson"), "_VERSION": lua.LString("2.1.0"),
	})
	lib.add("bit", bitLibrary, nil)
	lib.add("os", nil, nil)
	lib.add("struct", structLibrary, nil)
	lib.add("cmsgpack", packLibrary, map[string]lua.LValue{
		"_NAME": lua.LString("cmsgpack"), "_VERSION": lua.LString("lua-cmsgpack 0.4.0"),
		"_COPYRIGHT":   lua.LString("Copyright (C) 2012, Salvatore Sanfilippo"),
		"_DESCRIPTION": lua.LString("MessagePack C implementation for Lua"),
	})
	lib.openMath()
	lib.add("string", textLibrary, nil)
	lib.add("string", searchLibrary, nil)
	lib.add("table", tableLibrary, nil)
	lib.add("_G", baseLibrary, nil)
	lib.limitCoroutines()
	lib.seal()
	lib.openStrings()
	return lib
}

// Rest clears the state of the script that has just run.
func (lib *Library) Rest() {
	lib.L.RemoveContext()
	if len(lib.tableSizes) > 0 {
		clear(lib.tableSizes)
	}
	if len(lib.names) > 0 {
		clear(lib.names)
	}
	lib.walk = walk{}
}

// function is a library function.
type function func(c call) int

// call is a call of a library function. The name is used in error messages.
type call struct {
	*lua.LState
	lib  *Library
	name string
}

func (lib *Library) function(name string, f function) *lua.LFunction {
	return lib.L.NewFunction(func(L *lua.LState) int { return f(call{L, lib, name}) })
}

func (lib *Library) add(name string, functions map[string]function, values map[string]lua.LValue) {
	t, ok := lib.L.GetGlobal(name).(*lua.LTable)
	if !ok {
		t = lib.L.NewTable()
		lib.L.SetGlobal(name, t)
	}
	for name, f := range functions {
		t.RawSetString(name, lib.function(name, f))
	}
	for name, v := range values {
		t.RawSetString(name, v)
	}
}

// Options configures a Lua state with enough stack for what scripts can do on a real server.
var Options = lua.Options{
	SkipOpenLibs: true, CallStackSize: 16384, MinimizeStackMemory: true, RegistryMaxSize: 1 << 20, RegistryGrowStep: 1 << 13,
}

// maxStack is the number of values that a C function in Redis can have on the Lua stack.
const maxStack = 8000

// Null is cjson.null, a null pointer that, unlike nil, can be stored in a table.
var Null = &lua.LUserData{Metatable: lua.LNil}

// Raise raises an error in the running function. If the script called that function, the message
// includes the script's line.
func Raise(L *lua.LState, format string, args ...any) int {
	L.Error(lua.LString(Caller(L)+fmt.Sprintf(format, args...)), 0)
	return 0
}

// Caller returns the position in the script from which the running function was called, as a prefix for
// error messages. It returns "" if the caller is another library function.
func Caller(L *lua.LState) string { return place(L, 1) }

// place is like [Caller], for the function at the given level of the stack.
func place(L *lua.LState, level int) string {
	at, ok := L.GetStack(level)
	if !ok {
		return ""
	}
	if _, err := L.GetInfo("Sl", at, lua.LNil); err != nil || at.CurrentLine < 1 {
		return ""
	}
	return fmt.Sprintf("%s:%d: ", at.Source, at.CurrentLine)
}

func (c call) raise(format string, args ...any) int { return Raise(c.LState, format, args...) }

// argError raises an error about argument n.
func (c call) argError(n int, format string, args ...any) int {
	return c.raise("bad argument #%d to '%s' (%s)", n, c.name, fmt.Sprintf(format, args...))
}

func (c call) wrongType(n int, want string) int {
	got := "no value"
	if n <= c.GetTop() {
		got = c.Get(n).Type().String()
	}
	return c.argError(n, "%s expected, got %s", want, got)
}

// number returns argument n, which must be a number or a numeric string.
func (c call) number(n int) float64 {
	v, ok := Number(c.Get(n))
	if !ok {
		c.wrongType(n, "number")
	}
	return v
}

// integer returns argument n, truncated to an integer.
func (c call) integer(n int) int64 { return Integer(c.number(n)) }

// optionalInt32 returns argument n, or otherwise if it is nil, truncated to 32 bits.
func (c call) optionalInt32(n int, otherwise int) int {
	return int(int32(c.optional(n, int64(otherwise))))
}

func (c call) optional(n int, otherwise int64) int64 {
	if c.Get(n) == lua.LNil {
		return otherwise
	}
	return c.integer(n)
}

// text returns argument n, which must be a string or a number, as a string.
func (c call) text(n int) string {
	s, ok := Text(c.Get(n))
	if !ok {
		c.wrongType(n, "string")
	}
	return s
}

func (c call) table(n int) *lua.LTable {
	t, ok := c.Get(n).(*lua.LTable)
	if !ok {
		c.wrongType(n, "table")
	}
	return t
}

// pushAll pushes values as results and returns their number.
func (c call) pushAll(values ...lua.LValue) int {
	for _, v := range values {
		c.Push(v)
	}
	return len(values)
}

func (c call) pushText(s string) int    { return c.pushAll(lua.LString(s)) }
func (c call) pushNumber(v float64) int { return c.pushAll(lua.LNumber(v)) }
func (c call) pushBytes(b []byte) int   { return c.pushAll(lua.LString(b)) }
func cString(s string) string           { s, _, _ = strings.Cut(s, "\x00"); return s }
