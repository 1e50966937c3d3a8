package redislua

import (
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// Newer servers offer scripts more than Redis 7.0 does. A script that uses such a feature behaves as on
// 7.0, and the server is notified, so that the run ends as unknown.

// laterGlobals maps the globals of newer servers to their members; nil stands for any.
var laterGlobals = map[string][]string{
	"os":     {"clock"}, // Redis 7.4 and Valkey 8
	"server": nil,       // Valkey's name for redis
}

// laterFields are the fields that newer servers add to the libraries of Redis 7.0.
var laterFields = map[string][]string{
	"redis": {"SERVER_NAME", "VALKEY_VERSION", "VALKEY_VERSION_NUM"},
	"cjson": {"decode_array_with_array_mt"},
}

// laterMember is the global that [Compile] substitutes for a member of a later global, so that
// the feature is known by its full name.
func laterMember(global, member string) string { return mark + global + "." + member }

// missingGlobal records the use of a newer server's global. It returns the name of the global as the
// script spells it.
func (lib *Library) missingGlobal(name string) string {
	global, member := name, ""
	if full, substituted := strings.CutPrefix(name, mark); substituted {
		name = full
		global, member, _ = strings.Cut(full, ".")
	}
	if members, later := laterGlobals[global]; later && (member == "" || members == nil || slices.Contains(members, member)) {
		lib.server.Cannot(name)
	}
	return global
}

// watchLaterFields records the use of the fields that a library has only on newer servers.
func (lib *Library) watchLaterFields(name string, library *lua.LTable) {
	fields := laterFields[name]
	if fields == nil {
		return
	}
	meta := lib.L.NewTable()
	meta.RawSetString("__index", lib.L.NewFunction(func(L *lua.LState) int {
		if field, _ := Text(L.Get(2)); slices.Contains(fields, field) {
			lib.server.Cannot(name + "." + field)
		}
		return 0
	}))
	library.Metatable = meta
}
