package process

import (
	"strings"
	"testing"
)

func TestForeignWrite(t *testing.T) {
	for request, want := range map[string]string{
		"set own:a token NX PX 5":  "",
		"GET billing":              "",
		"client setname c1":        "",
		"MSET own:a 1 own:b 2":     "",
		"BLPOP own:a 0":            "",
		"EVALSHA 1f 1 own:a token": "",
		"EVALSHA 1f 0 own:a":       "",
		"PUBLISH released own:a":   "",
		"SET billing own:a":        "SET billing",
		"DEL own:a billing":        "DEL billing",
		"MSET own:a 1 billing 2":   "MSET billing",
		"RENAME own:a billing":     "RENAME billing",
		"EVALSHA 1f 9 own:a fence": "EVALSHA fence",
		"EVALSHA 1f 0 billing":     "EVALSHA ",
		"NEWCOMMAND billing own:a": "NEWCOMMAND billing",
		"CONFIG SET maxmemory 1":   "CONFIG SET",
		"FLUSHALL":                 "FLUSHALL ",
		"EVAL":                     "EVAL ",

		"select 3":                  "",
		"SELECT 0":                  "SELECT 0",
		"RESET":                     "RESET ",
		"MOVE own:a 1":              "MOVE ",
		"COPY own:a own:b DB 1":     "COPY ",
		"SORT own:a STORE billing":  "SORT ",
		"NEWCOMMAND own:a billing":  "NEWCOMMAND ",
		"SUNIONSTORE own:a billing": "",

		"FCALL release 1 own:a":             "FCALL release",
		"EVAL _G.redis.call('x') 1 own:a":   "a script that uses _G ",
		"SCRIPT LOAD loadstring(ARGV[1])()": "a script that uses loadstring ",
		"EVAL return(LOCK_G) 1 own:a _G":    "",
	} {
		got := ""
		if write := foreignWrite(strings.Fields(request), "own:", 3); write != nil {
			got = write.Command + " " + write.Key
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", request, got, want)
		}
	}
}

func TestTheFlagsOfAScriptStayInItsFirstLine(t *testing.T) {
	g := newScriptGuard("own:")
	if got := g.withPreamble("#!lua\nreturn 1"); got != "#!lua\n"+g.preamble+"return 1" {
		t.Errorf("got %q", got)
	}
}
