package sim

import (
	"fmt"
	"testing"
)

// parseAll takes requests off the front until one is incomplete or wrong.
func parseAll(b string) (all [][]string, rest string, wrong bool) {
	for {
		args, after, err := parseCommand(b, []string{})
		if err != nil || args == nil {
			return all, b, err != nil
		}
		all, b = append(all, args), after
	}
}

// FuzzParseCommand: nothing panics, and it does not matter in which pieces
// the bytes come.
func FuzzParseCommand(f *testing.F) {
	for _, seed := range []string{
		"", "*1\r\n$4\r\nPING\r\n", "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n*1\r\n$4\r\nPING\r\n", "*0\r\n", "*-1\r\n", "*1\r\n$-1\r\n", "*1\r\n$3\r\nab", "*1\r\n$3\r\nabc",
		"PING\r\n", "*x\r\n", "*1\n$1\na\r\n", "*1048577\r\n", "*1\r\n$536870913\r\n", "*1\r\n:1\r\n", "*99999999999999999999\r\n", "*1048576\r\n",
		"SET k \"a\\x41\\n\" 'b\\''\r\n\r\nGET k\n", "ECHO \"a\"b\r\n",
	} {
		f.Add(seed, 3)
	}
	f.Fuzz(func(t *testing.T, b string, at int) {
		all, rest, wrong := parseAll(b)
		if at < 0 || at > len(b) {
			return
		}
		head, left, early := parseAll(b[:at])
		if early {
			if !wrong {
				t.Fatalf("%q is wrong, %q is not", b[:at], b)
			}
			return
		}
		tail, after, late := parseAll(left + b[at:])
		pieces := append(head, tail...)
		if fmt.Sprint(pieces) != fmt.Sprint(all) || after != rest || late != wrong {
			t.Fatalf("at once %q %q %v, in pieces %q %q %v", all, rest, wrong, pieces, after, late)
		}
	})
}
