package foreign

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/sweep"
)

// handed returns an acquire with fence 5, its release, and an acquire that returns value, on line 6.
func handed(value string) string {
	return entry(0, "invoke", "acquire", "nil", 1) + entry(0, "ok", "acquire", "5", 2) +
		entry(0, "invoke", "release", "nil", 3) + entry(0, "ok", "release", "nil", 4) +
		entry(1, "invoke", "acquire", "nil", 5) + entry(1, "ok", "acquire", value, 6)
}

// A fence is either checked or rejected. Ignoring an unreadable one would let the lock pass.
func TestNoFenceIsPassedOver(t *testing.T) {
	for _, c := range []struct{ name, value, says string }{
		{"higher", "6", ""},
		{"higher, of Hazelcast's tests", `{:client "n1" :fence 6 :uid "u"}`, ""},
		{"zero", "0", "of process 1 (line 5) got fence 0"},
		{"zero in a map", "{:token 0}", "with the higher fence 5"},
		{"none", "nil", "line 6: the acquire was granted without a fence, so a fenced model cannot check it"},
		{"nil in a map", "{:fence nil}", "line 6: the acquire was granted without a fence"},
		{"misspelt", "{:fnce 3}", "line 6: unknown key :fnce in a :value map; valid keys: :lock"},
		{"no keyword", "{7 3}", "line 6: unknown key 7"},
		{"two fences", "{:fence 6 :token 3}", "line 6: the :value map has its fence twice, the second time as :token"},
		{"two locks", "{:lock x :name y}", "line 6: the :value map has its lock twice, the second time as :name"},
		{"string in a map", `{:fence "3"}`, `line 6: a fence must be a non-negative integer, not "3"`},
		{"string in a pair", `["" "3"]`, `line 6: a fence must be a non-negative integer, not "3"`},
		{"float in a pair", `["" 3.0]`, "line 6: a fence must be a non-negative integer, not 3.0"},
		{"truth in a pair", `[nil true]`, "line 6: a lock name must be"},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, err := Read(strings.NewReader(handed(c.value)), Jepsen)
			if err == nil {
				err = h.Suits(sweep.Fenced)
			}
			if err == nil {
				got := ""
				found, undecided := h.Judge(sweep.Rules{Model: sweep.Fenced})
				if len(found) > 0 {
					got = found[0].Text
				}
				if len(undecided) > 0 || (got == "") != (c.says == "") || !strings.Contains(got, c.says) {
					t.Errorf("judged %q %v, want %q", got, undecided, c.says)
				}
				return
			}
			if c.says == "" || !strings.Contains(err.Error(), c.says) {
				t.Errorf("got %v, want %q", err, c.says)
			}
		})
	}
}

// TestStrictWithoutNames: a refusal that names no lock accuses none.
func TestStrictWithoutNames(t *testing.T) {
	granted := entry(0, "invoke", "acquire", "nil", 1) + entry(0, "ok", "acquire", "x", 9)
	refused := entry(1, "invoke", "acquire", "nil", 3) + entry(1, "fail", "acquire", "nil", 4)
	free := entry(1, "invoke", "acquire", "x", 13) + entry(1, "fail", "acquire", "x", 14)
	done := entry(0, "invoke", "release", "x", 10) + entry(0, "ok", "release", "x", 11)
	twice := entry(2, "invoke", "acquire", "x", 15) + entry(2, "ok", "acquire", "x", 16) + entry(3, "invoke", "acquire", "x", 17) + entry(3, "ok", "acquire", "x", 18)
	for _, c := range []struct {
		name, text       string
		found, undecided int
	}{
		{"no name", granted + refused, 0, 1}, {"no name, and two holders", granted + refused + done + twice, 1, 1},
		{"a name", granted + done + free, 1, 0},
	} {
		h, err := Read(strings.NewReader(c.text), Jepsen)
		if err != nil {
			t.Fatal(err)
		}
		found, undecided := h.Judge(sweep.Rules{StrictBusy: true})
		if len(found) != c.found || len(undecided) != c.undecided {
			t.Errorf("%s: %v %v", c.name, found, undecided)
		}
		if _, undecided := h.Judge(sweep.Rules{}); len(undecided) > 0 {
			t.Errorf("%s: %v, although nobody asked for reasons", c.name, undecided)
		}
	}
}

// The same for JSON, with a lock that issues fence 0 first, which is legal, and twice, which is not.
func TestFenceZeroInJSON(t *testing.T) {
	zero := `{"ok":true,"fence":0}`
	first := operation(0, "acquire", zero, 1, 2) + operation(0, "release", `{"ok":true}`, 3, 4)
	for second, says := range map[string]string{`{"ok":true,"fence":1}`: "", zero: "both got fence 0",
		`{"ok":true}`: "line 1: the acquire was granted without a fence"} {
		h, err := Read(strings.NewReader(first+operation(1, "acquire", second, 5, 6)), Porcupine)
		if err != nil {
			t.Fatal(err)
		}
		if h.Calls[0].Says() != "acquire ok, fence 0" {
			t.Errorf("the first call is shown as %q", h.Calls[0].Says())
		}
		for _, model := range []sweep.Model{sweep.Fenced, sweep.ReentrantFenced} {
			got := ""
			if err := h.Suits(model); err != nil {
				got = err.Error()
			} else if found, _ := h.Judge(sweep.Rules{Model: model}); len(found) > 0 {
				got = found[0].Text
			}
			if (got == "") != (says == "") || !strings.Contains(got, says) {
				t.Errorf("%s: got %q, want %q", second, got, says)
			}
		}
	}
}

// TestRepeatedKeys: of two values of one key neither is taken.
func TestRepeatedKeys(t *testing.T) {
	long := ""
	for _, c := range "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ" {
		long += `:a-` + string(c) + ` 1 `
	}
	for _, c := range []struct {
		name, text, says string
		format           Format
	}{
		{"process", "\n{:process 0\n:process 1 :type :invoke :f :acquire :time 1}", "line 3: the key :process appears twice in the map that begins in line 2", Jepsen},
		{"type", entry(0, "invoke", "acquire", "nil", 1) + "{:process 0 :type :fail :type :ok :f :acquire :time 2}", "line 2: the key :type appears twice", Jepsen},
		{"as keyword and string", `{:process 0 "process" 1 :type :invoke :f :acquire :time 1}`, `line 1: the key "process" appears twice`, Jepsen},
		{"in a value", handed("{:fence 6 :fence 3}"), "line 6: the key :fence appears twice", Jepsen},
		{"a number", handed("nil") + "{:error {1 2 1 3}}", "line 7: the key 1 appears twice", Jepsen},
		{"in a long map", "{" + long + long + "}", "line 1: the key :a-a appears twice", Jepsen},
		{"late in a long map", "{" + long + ":a-Z 2}", "line 1: the key :a-Z appears twice", Jepsen},
		{"Output", `{"ClientId":0,"Input":{"op":"acquire"},"Output":null,` + "\n" + `"Output":{"ok":true},"Call":1,"Return":2}`, `line 2: the key "Output" appears twice in the object that begins in line 1`, Porcupine},
		{"op", `{"ClientId":0,"Input":{"op":"acquire","op":"release"},"Output":{"ok":true},"Call":1,"Return":2}`, `line 1: the key "op" appears twice`, Porcupine},
		{"ok", `{"ClientId":0,"Input":{"op":"acquire"},"Output":{"ok":false,"\u006fk":true},"Call":1,"Return":2}`, `line 1: the key "ok" appears twice`, Porcupine},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, err := Read(strings.NewReader(c.text), c.format)
			if err == nil || h != nil || !strings.Contains(err.Error(), c.says) {
				t.Errorf("got %v, want %q", err, c.says)
			}
		})
	}
	for _, text := range []string{"{" + long + ":process 0 :type :invoke :f :acquire :time 1}",
		`{:process 0 :type :invoke :f :acquire :time 1 :error {:a 1 "a" 2 a 3 1 4 "1" 5 nil 6 [1] 7 [2] 8}}`} {
		if _, err := Read(strings.NewReader(text), Jepsen); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}
