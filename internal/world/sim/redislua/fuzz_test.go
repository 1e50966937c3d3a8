package redislua

import (
	"errors"
	"testing"

	lua "github.com/yuin/gopher-lua"
)

// quiet is a server on which nothing else runs.
type quiet struct{ memory *Memory }

func (q quiet) Memory() *Memory           { return q.memory }
func (q quiet) Cannot(what string) string { return "not simulated: " + what }

func newState(t testing.TB) (*lua.LState, *Library) {
	t.Helper()
	L := lua.NewState()
	L.SetGlobal("redis", L.NewTable())
	t.Cleanup(L.Close)
	return L, Open(L, quiet{NewMemory()})
}

// runner runs scripts with arguments, which they see as "...". A script's error is returned as a result;
// an internal error fails the test.
func runner(f testing.TB) func(t *testing.T, script string, args ...lua.LValue) []string {
	L, lib := newState(f)
	lib.steps = 100_000
	return func(t *testing.T, script string, args ...lua.LValue) []string {
		t.Helper()
		p, err := Compile(script, "fuzz")
		if err != nil {
			t.Fatal(err)
		}
		lib.Start(p)
		defer lib.Rest()
		L.SetTop(0)
		L.Push(lib.Function(p))
		for _, a := range args {
			L.Push(a)
		}
		if err := L.PCall(len(args), lua.MultRet, nil); err != nil {
			var api *lua.ApiError
			if !errors.As(err, &api) || api.Type == lua.ApiErrorPanic {
				t.Fatalf("%s with %q: %v", script, args, err)
			}
			return nil
		}
		out := []string{}
		for i := 1; i <= L.GetTop(); i++ {
			s, _ := Text(L.Get(i))
			out = append(out, s)
		}
		return out
	}
}

// FuzzUnpack: what can be read can be written, and read again.
func FuzzUnpack(f *testing.F) {
	for _, seed := range []string{"\x93\x01\x02\x03", "\x81\xa1a\xc0", "\xcb?\xb9\x99\x99\x99\x99\x99\x9a", "\xdd\xff\xff\xff\xff", "\xdb\x00\x00\x00\x05ab", "\xc1", "\x91\x91\x91"} {
		f.Add(seed)
	}
	run := runner(f)
	f.Fuzz(func(t *testing.T, packed string) {
		once := run(t, "return cmsgpack.pack(cmsgpack.unpack(...))", lua.LString(packed))
		if len(once) == 0 {
			return
		}
		if again := run(t, "return cmsgpack.pack(cmsgpack.unpack(...))", lua.LString(once[0])); len(again) == 0 || len(again[0]) != len(once[0]) { // the order of keys may change
			t.Fatalf("%q became %q, and that %q", packed, once, again)
		}
	})
}

// FuzzStruct: a format packs as many bytes as it says, and they unpack.
func FuzzStruct(f *testing.F) {
	for _, seed := range []string{">I4", "<i8", "!8 b d", "Bc0", "s", "i33", "c3x!4h", "!3", "I2147483648", "f", "T"} {
		f.Add(seed, 1.5, "text")
	}
	run := runner(f)
	f.Fuzz(func(t *testing.T, format string, number float64, text string) {
		size := run(t, "return struct.size(...)", lua.LString(format))
		for _, args := range [][]lua.LValue{{lua.LNumber(number)}, {lua.LString(text)}, {lua.LNumber(number), lua.LString(text)}} {
			all := append([]lua.LValue{lua.LString(format)}, args...)
			packed := run(t, "return #struct.pack(...), struct.pack(...)", all...)
			if len(packed) == 2 && len(size) == 1 && packed[0] != size[0] {
				t.Fatalf("%q with %v has %s bytes, and says %s", format, args, packed[0], size[0])
			}
			if len(packed) == 2 && len(size) == 1 && run(t, "return struct.unpack(...)", lua.LString(format), lua.LString(packed[1])) == nil {
				t.Fatalf("%q with %v packs %q, which does not unpack", format, args, packed[1])
			}
		}
		run(t, "return struct.unpack(...)", lua.LString(format), lua.LString(text))
	})
}

// FuzzJSON: what can be read can be written, and read again.
func FuzzJSON(f *testing.F) {
	for _, seed := range []string{`{"a":[1,null,true]}`, `"\u00e9\ud83d\ude00"`, `[1,]`, `nan`, `-0x10`, `{"a":1,"b":2,"c":3}`, `"`, `[[[`} {
		f.Add(seed)
	}
	run := runner(f)
	const script = "return cjson.encode(cjson.decode(...))"
	f.Fuzz(func(t *testing.T, text string) {
		once := run(t, script, lua.LString(text))
		if len(once) == 0 {
			return
		}
		if again := run(t, script, lua.LString(once[0])); len(again) == 0 || len(again[0]) != len(once[0]) {
			t.Fatalf("%q became %q, and that %q", text, once, again)
		}
	})
}

// FuzzPattern: no pattern breaks the matcher, and a replacement by the match itself
// changes nothing.
func FuzzPattern(f *testing.F) {
	for _, seed := range []string{"(%a+):(%d+)", "^%s*(.-)%s*$", "%b()", "%f[%a]%a+", "[^a%]-]+", "(()x)%1", "[", "%", "()", "a-b*c?$"} {
		f.Add("key:123 (abc)", seed)
	}
	run := runner(f)
	f.Fuzz(func(t *testing.T, s, pattern string) {
		if len(s) > 40 || len(pattern) > 12 {
			return // a pattern can take exponentially long
		}
		run(t, "return string.find(...)", lua.LString(s), lua.LString(pattern))
		same := run(t, "local s, p = ... return (string.gsub(s, p, '%0'))", lua.LString(s), lua.LString(pattern))
		if len(same) == 1 && same[0] != s {
			t.Fatalf("%q in %q: replaced by itself it is %q", pattern, s, same[0])
		}
	})
}
