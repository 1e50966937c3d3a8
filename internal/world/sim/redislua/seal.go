package redislua

import (
	"slices"

	lua "github.com/yuin/gopher-lua"
)

// A script can change neither the globals nor the libraries, so it cannot affect later scripts. In place
// of each of those tables it sees an empty proxy that forwards reads and rejects writes. Only global
// variables are looked up in the real table; [Compile] ensures that none is assigned.

const errReadOnly = "Attempt to modify a readonly table"

// seal makes the globals and libraries read-only, once they are all installed.
func (lib *Library) seal() {
	inner := lib.L.GetGlobal("_G").(*lua.LTable)
	for _, name := range []string{
		"_GOPHER_LUA_VERSION", "_printregs", "print", "require", "module", "package", "dofile", "loadfile",
		"getfenv", "setfenv", "newproxy",
	} {
		inner.RawSetString(name, lua.LNil)
	}
	names := []string{}
	inner.ForEach(func(k, v lua.LValue) {
		if v.Type() == lua.LTTable && v != inner {
			names = append(names, k.String())
		}
	})
	slices.Sort(names)
	for _, name := range names {
		lib.watchUnsimulatedFields(name, inner.RawGetString(name).(*lua.LTable))
		inner.RawSetString(name, lib.readOnlyProxy(inner.RawGetString(name).(*lua.LTable)))
	}
	for _, name := range shortcuts {
		inner.RawSetString(shortcut(name), lib.unwrap(inner.RawGetString("redis").(*lua.LTable)).RawGetString(name))
	}
	lib.globals, lib.visibleGlobals = inner, lib.readOnlyProxy(inner)
	inner.RawSetString("_G", lib.visibleGlobals)
	meta := lib.L.NewTable()
	meta.RawSetString("__index", lib.L.NewFunction(lib.unknownGlobal))
	meta.RawSetString("__newindex", lib.L.NewFunction(readOnly))
	inner.Metatable = meta
	lib.ofGlobals = lib.readOnlyProxy(meta)
	strings := lib.L.NewTable()
	strings.RawSetString("__index", inner.RawGetString("string"))
	lib.ofStrings = lib.readOnlyProxy(strings)
}

func readOnly(L *lua.LState) int { return Raise(L, errReadOnly) }

func (lib *Library) unknownGlobal(L *lua.LState) int {
	name, ok := Text(L.Get(2))
	if !ok {
		return Raise(L, "Second argument to luaProtectedTableError must be a string or number")
	}
	return Raise(L, "Script attempted to access nonexistent global variable '%s'", cString(lib.missingGlobal(name)))
}

// readOnlyProxy returns the proxy through which scripts see t.
func (lib *Library) readOnlyProxy(t *lua.LTable) *lua.LTable {
	outer, meta := lib.L.NewTable(), lib.L.NewTable()
	meta.RawSetString("__index", t)
	meta.RawSetString("__newindex", lib.L.NewFunction(readOnly))
	outer.Metatable = meta
	lib.sealed[outer] = t
	return outer
}

// unwrap returns the real table behind a proxy, or t if it is not a proxy.
func (lib *Library) unwrap(t *lua.LTable) *lua.LTable {
	if inner, ok := lib.sealed[t]; ok {
		return inner
	}
	return t
}

// SetGlobal sets a global, such as KEYS, on behalf of the server.
func (lib *Library) SetGlobal(name string, v lua.LValue) {
	lib.globals.RawSetString(name, v)
}

// writableTable returns argument n, which must be a table that the script may change.
func (c call) writableTable(n int) *lua.LTable {
	t := c.table(n)
	if _, ok := c.lib.sealed[t]; ok {
		c.fail(errReadOnly)
	}
	return t
}

func rawSet(c call) int {
	c.writableTable(1).RawSet(c.Get(2), c.Get(3))
	c.SetTop(1)
	return 1
}

func setMetatable(c call) int {
	t := c.table(1)
	meta, ok := c.Get(2).(*lua.LTable)
	if c.GetTop() < 2 || !ok && c.Get(2) != lua.LNil {
		return c.argError(2, "nil or table expected")
	}
	if old, ok := t.Metatable.(*lua.LTable); ok && old.RawGetString("__metatable") != lua.LNil {
		return c.raise("cannot change a protected metatable")
	}
	if ok && meta.RawGetString("__len") != lua.LNil { // Redis's Lua ignores it, but gopher-lua would not
		return c.refuse("__len in a metatable")
	}
	t = c.writableTable(1)
	t.Metatable = lua.LNil
	if ok {
		t.Metatable = meta
	}
	return c.pushAll(t)
}

// getMetatable implements getmetatable. It hides the metatable of a library's proxy.
func getMetatable(c call) int {
	v := c.Get(1)
	if c.GetTop() == 0 {
		return c.argError(1, "value expected")
	}
	if own := c.GetMetaField(v, "__metatable"); own != lua.LNil {
		return c.pushAll(own)
	}
	t, isTable := v.(*lua.LTable)
	switch {
	case v.Type() == lua.LTString:
		return c.pushAll(c.lib.ofStrings)
	case !isTable:
		return c.pushAll(c.GetMetatable(v))
	case t == c.lib.visibleGlobals:
		return c.pushAll(c.lib.ofGlobals)
	case c.lib.unwrap(t) != t:
		return c.pushAll(lua.LNil)
	}
	return c.pushAll(t.Metatable)
}
