package sim

import (
	"testing"

	lua "github.com/yuin/gopher-lua"
)

func TestLuaReply(t *testing.T) {
	L := lua.NewState()
	defer L.Close()
	for reply, want := range map[string]string{
		"+OK\r\n": "table ok=OK", "-ERR x\r\n": "table err=ERR x", ":-7\r\n": "number -7", "$2\r\nab\r\n": "string ab", "$0\r\n\r\n": "string ",
		"$-1\r\n": "boolean false", "*-1\r\n": "boolean false", "*2\r\n:1\r\n$-1\r\n": "table 1,false", "*0\r\n": "table ", "": "boolean false",
		"_\r\n": "nil nil", "#t\r\n": "boolean true", ",1.5\r\n": "table double=1.5",
	} {
		r := replyReader{L: L, rest: []byte(reply)}
		v := r.value()
		got := v.Type().String() + " "
		if table, ok := v.(*lua.LTable); ok {
			for _, field := range []string{"ok", "err", "double"} {
				if f := table.RawGetString(field); f != lua.LNil {
					got += field + "=" + f.String()
				}
			}
			for i := 1; i <= table.Len(); i++ {
				if i > 1 {
					got += ","
				}
				got += table.RawGetInt(i).String()
			}
		} else {
			got += v.String()
		}
		if got != want || len(r.rest) != 0 {
			t.Errorf("%q became %q and left %q, want %q", reply, got, r.rest, want)
		}
	}
}
