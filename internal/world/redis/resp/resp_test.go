package resp

import (
	"errors"
	"reflect"
	"testing"
)

var replies = map[string]any{
	"+OK\r\n": "OK", "-ERR no\r\n": Error("ERR no"), ":-3\r\n": int64(-3), "$-1\r\n": nil, "_\r\n": nil, "#t\r\n": true, ",1.5\r\n": 1.5,
	"$4\r\na\r\nb\r\n": "a\r\nb", "=7\r\ntxt:abc\r\n": "abc", "*2\r\n:1\r\n*0\r\n": []any{int64(1), []any{}},
	"%1\r\n+k\r\n$1\r\nv\r\n": map[any]any{"k": "v"}, ">1\r\n+m\r\n": Push{"m"},
}

func TestParse(t *testing.T) {
	for text, want := range replies {
		got, rest, err := Parse([]byte(text + "+next"))
		if err != nil || !reflect.DeepEqual(got, want) || string(rest) != "+next" {
			t.Errorf("%q gives %#v, the rest %q and %v", text, got, rest, err)
		}
		for n := range len(text) {
			if _, _, err := Parse([]byte(text[:n])); !errors.Is(err, ErrIncomplete) {
				t.Errorf("%q gives %v", text[:n], err)
			}
		}
	}
}

func FuzzParse(f *testing.F) {
	for text := range replies {
		f.Add(text)
	}
	f.Add("%9223372036854775807\r\n")
	f.Fuzz(func(t *testing.T, text string) {
		if _, rest, err := Parse([]byte(text)); err == nil && len(rest) >= len(text) {
			t.Errorf("%q was accepted, and nothing consumed", text)
		}
		if got, _, err := Parse(Command("SET", text)); err != nil || !reflect.DeepEqual(got, []any{"SET", text}) {
			t.Errorf("a command with %q reads as %q (%v)", text, got, err)
		}
	})
}
