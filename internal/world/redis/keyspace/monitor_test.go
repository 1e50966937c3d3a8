package keyspace

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/damaged"
)

func TestParseMonitor(t *testing.T) {
	c, ok := ParseMonitor(`1700000000.000123 [0 127.0.0.1:5555] "set" "a \"b\"" "\x01\\\n" ""`)
	if want := []string{"set", `a "b"`, "\x01\\\n", ""}; !ok || !reflect.DeepEqual(c.Args, want) {
		t.Errorf("the arguments are %q, want %q", c.Args, want)
	}
	if c.Name != "SET" || c.From != "127.0.0.1:5555" || c.Shown.UnixMicro() != 1700000000000123 {
		t.Errorf("parsed as %+v", c)
	}
	for _, bad := range []string{"OK", "1700000000.1 [0 x]", "x.y [0 a] \"GET\""} {
		if _, ok := ParseMonitor(bad); ok {
			t.Errorf("%q was taken for a command", bad)
		}
	}
}

// quoted writes arguments as MONITOR does.
func quoted(args []string) string {
	var b strings.Builder
	for _, arg := range args {
		b.WriteString(` "`)
		for _, c := range []byte(arg) {
			switch short := strings.IndexByte("\n\r\t\a\b", c); {
			case c == '"' || c == '\\':
				b.WriteString(`\` + string(rune(c)))
			case short >= 0:
				b.WriteString(`\` + "nrtab"[short:short+1])
			case c < ' ' || c > '~':
				fmt.Fprintf(&b, `\x%02x`, c)
			default:
				b.WriteByte(c)
			}
		}
		b.WriteByte('"')
	}
	return b.String()
}

// FuzzMonitor checks that any arguments survive quoting and parsing, and that no line causes a panic.
func FuzzMonitor(f *testing.F) {
	damaged.Seeds(f, 2000, `1700000000.123456 [0 127.0.0.1:5555] "SET" "lock:x" "a \"b\""`, `1.5 [3 lua] "del" "\x00\xff\\"`, "SET\x00lock:x\x00\x01\xfe\"")
	f.Fuzz(func(t *testing.T, b []byte) {
		ParseMonitor(string(b))
		var args []string
		for arg := range bytes.SplitSeq(b, []byte{0}) {
			args = append(args, string(arg))
		}
		c, ok := ParseMonitor("1700000000.000001 [0 127.0.0.1:1]" + quoted(args))
		if !ok || !slices.Equal(c.Args, args) {
			t.Errorf("%q became %q", args, c.Args)
		}
	})
}
