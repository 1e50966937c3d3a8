package sim

import (
	"strings"
	"testing"
)

func TestShebang(t *testing.T) {
	for source, want := range map[string]struct {
		flags scriptFlags
		err   string
	}{
		"return 1":        {0, ""},
		"#!lua\nreturn 1": {declared, ""},
		"#!lua flags=no-writes,allow-stale\nreturn 1": {declared | noWrites | allowStale, ""},
		"#!lua 'flags=allow-oom'\nreturn 1":           {declared | allowOOM, ""},
		"#!lua flags=\"no-\\x77rites\"\nreturn 1":     {declared | noWrites, ""},
		"#!lua":                        {0, "Invalid script shebang"},
		"#!lua \"flags\nreturn 1":      {0, "Invalid engine"},
		"#!lua \"flags\"=x\nreturn 1":  {0, "Invalid engine"},
		"#!js\nreturn 1":               {0, "Unexpected engine in script shebang: #!js"},
		"#!lua flags=writes\nreturn 1": {0, "Unexpected flag in script shebang: writes"},
		"#!lua name=x\nreturn 1":       {0, "Unknown lua shebang option: name=x"},
	} {
		flags, body, err := shebang(source)
		switch {
		case want.err != "":
			if err == nil || !strings.Contains(err.Error(), want.err) {
				t.Errorf("%q: error %v, want %q", source, err, want.err)
			}
		case err != nil || flags != want.flags || !strings.HasSuffix(body, "return 1") || strings.HasPrefix(body, "#!"):
			t.Errorf("%q: flags %b, body %q, error %v", source, flags, body, err)
		}
	}
}

// FuzzShebang: whatever the first line is, the others keep their numbers.
func FuzzShebang(f *testing.F) {
	for _, line := range []string{"#!lua", "#!lua flags=no-writes,allow-oom", `#!lua "flags=\x6eo-writes"`, "#!lua 'a\\'b'", "#! lua", "#!lua flags=,"} {
		f.Add(line + "\nreturn 1")
	}
	f.Fuzz(func(t *testing.T, source string) {
		_, body, err := shebang(source)
		if err == nil && (!strings.HasSuffix(source, body) || strings.Count(body, "\n") != strings.Count(source, "\n")) {
			t.Fatalf("%q became %q", source, body)
		}
	})
}
