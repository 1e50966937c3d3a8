package redislua

import (
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// A script that uses one of the features below behaves as if it did not exist, and the server is notified, so that the
// run ends as unknown.

// valkeyGlobal is Valkey's name for the redis table.
const valkeyGlobal = "server"

// unsimulatedFields are the fields of libraries that Redis or Valkey has, and this package lacks.
var unsimulatedFields = map[string][]string{
	"redis": {"SERVER_NAME", "VALKEY_VERSION", "VALKEY_VERSION_NUM"},
	"cjson": {"decode_array_with_array_mt"},
	"os":    {"clock"},
}

// valkeyMember is the global that [Compile] substitutes for a member of [valkeyGlobal], so that the feature is known
// by its full name.
func valkeyMember(member string) string { return mark + valkeyGlobal + "." + member }

// missingGlobal records a use of [valkeyGlobal]. It returns the name of the global as the script spells it.
func (lib *Library) missingGlobal(name string) string {
	global := name
	if full, substituted := strings.CutPrefix(name, mark); substituted {
		name = full
		global, _, _ = strings.Cut(full, ".")
	}
	if global == valkeyGlobal {
		lib.server.Cannot(name)
	}
	return global
}

// watchUnsimulatedFields records the use of the [unsimulatedFields] of a library.
func (lib *Library) watchUnsimulatedFields(name string, library *lua.LTable) {
	fields := unsimulatedFields[name]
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
