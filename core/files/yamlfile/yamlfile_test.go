package yamlfile

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestValues(t *testing.T) {
	for text, want := range map[string]string{
		"[010, 0x1F, 1_000, 1.5e3, True, ~]":      `[8,31,1000,1500,true,null]`,
		"[yes, off, 5s, 10:30, 2024-01-01]":       `["yes","off","5s","10:30","2024-01-01"]`,
		"[08540, 12e45, 0X1F]":                    `["08540","12e45","0X1F"]`,
		"99999999999999999999":                    `"99999999999999999999"`,
		"[curl, /buy?id=1, ?, :8080, {a: ::1}]":   `["curl","/buy?id=1","?",":8080",{"a":"::1"}]`,
		"[a ! b, '! c']":                          `["a ! b","! c"]`,
		`["a\/b\\/\"", 'a\/b', "\ud83d\ude00\\"]`: "[\"a/b\\\\/\\\"\",\"a\\\\/b\",\"\U0001f600\\\\\"]",
		"{\n\t\"a\":1,\n\t\"b\": [\n\t\t2\n\t]}":  `{"a":1,"b":[2]}`,
		"%YAML 1.2\n---\na # caf\xe9\n---\n":      `"a"`,
		"[&x {a: 1}, *x]":                         `[{"a":1},{"a":1}]`,

		"a: 1 # b\u2028c: 2\n": `{"a":1}`,
		"a: x\u0085y\n":        "{\"a\":\"x\u0085y\"}",
		"? a\n: {? b : c}\n":   `{"a":{"b":"c"}}`,

		"a: python3\tlock.py\n":  `{"a":"python3\tlock.py"}`,
		"a: 1\t0\n":              `{"a":"1\t0"}`,
		"a: x \t y\t# comment\n": `{"a":"x \t y"}`,
		"a: x\ty\n  x\ty\n":      `{"a":"x\ty x\ty"}`,
		"a:\tx\t\n":              `{"a":"x"}`,
		"['x\ty', \"x\ty\"]\n":   `["x\ty","x\ty"]`,
		"a: |\n  x\ty\n  xy\n":   `{"a":"x\ty\nxy\n"}`,
	} {
		root, problem := Parse([]byte(text), Options{Aliases: true})
		if problem != nil {
			t.Errorf("%q: %v", text, problem)
			continue
		}
		var value any
		err := root.Decode(&value)
		if got, _ := json.Marshal(value); err != nil || string(got) != want {
			t.Errorf("%q: got %s, %v, want %s", text, got, err, want)
		}
	}
}

func TestErrorsHaveTheirLine(t *testing.T) {
	const head = "# a comment\ntest:\n  request: [a,\n    b]\n"
	for rest, want := range map[string]string{
		" for: 2m":             "line 5: invalid YAML",
		"   for: 2m":           "line 5: invalid YAML",
		"\tfor: 2m":            "line 5: invalid YAML: the line is indented with a tab",
		"  for:2m":             "line 5: invalid YAML",
		"  - a":                "line 5: invalid YAML",
		"  a: [b":              "line 5: invalid YAML",
		"  a: 'b":              "line 5: invalid YAML",
		"  a: b: c":            "line 5: invalid YAML",
		`  a: "\d"`:            "line 5: invalid YAML",
		"  a: *b":              "line 5: invalid YAML: unknown anchor",
		"  a: \x1b":            "line 5: invalid YAML: control characters",
		"  'request': c":       `line 5, column 3: invalid YAML: the key "request" is already defined in line 3`,
		"  a: {b:1}":           "line 5, column 7: put a space after the colon",
		"  a: caf\xe9":         "line 5, column 6: invalid UTF-8",
		"  a: &b c":            "line 5, column 6: anchors, aliases and tags",
		"  a: !b c":            "line 5, column 6: anchors, aliases and tags",
		"  a: ! grep -q x log": "line 5, column 6: anchors, aliases and tags",
		"---":                  "line 6, column 3: a second document",
	} {
		_, problem := Parse([]byte(head+rest+"\n  grace: 1s\n  workers: 2\n"), Options{})
		if problem == nil || !strings.HasPrefix(problem.Error(), want) {
			t.Errorf("%q: got %v, want %s", rest, problem, want)
		}
	}
}

func TestLimits(t *testing.T) {
	if root, problem := Parse([]byte(strings.Repeat("x", MaxSize)), Options{}); root == nil {
		t.Errorf("a file at the limit: %v", problem)
	}
	bomb := "- &a0 x\n"
	for i := range 40 {
		bomb += fmt.Sprintf("- &a%d [*a%d, *a%[2]d]\n", i+1, i)
	}
	for text, want := range map[string]string{
		strings.Repeat("x", MaxSize+1): "64 KiB",
		strings.Repeat("[", MaxSize):   "exceeded max depth",
		bomb:                           "once its aliases are expanded",
		"a: &x [*x]":                   "contains itself",
	} {
		_, problem := Parse([]byte(text), Options{Aliases: true})
		if problem == nil || !strings.Contains(problem.Message, want) {
			t.Errorf("%.20q: got %v, want %q", text, problem, want)
		}
	}
}

func TestDecode(t *testing.T) {
	type file struct {
		Text   string            `yaml:"text"`
		Flag   bool              `json:"flag"`
		Count  int               `yaml:"count"`
		Share  float64           `yaml:"share"`
		Wait   time.Duration     `yaml:"wait"`
		Words  []string          `yaml:"words"`
		Env    map[string]string `yaml:"env"`
		Hidden string            `yaml:"-"`
	}
	for text, want := range map[string]string{
		"{text: 1.10, flag: Yes, count: 010, share: 1e-2, wait: 5s}": "{1.10 true 8 0.01 5s [] map[] }",
		"{text: , flag: ~, count: '2', words: [a, null, b]}":         "{ false 2 0 0s [a  b] map[] }",
		"env: {A: own, <<: [{A: x, B: first}, {B: y, <<: {C: 1}}]}":  "{ false 0 0 0s [] map[A:own B:first C:1] }",

		"text: a\ncolour: red": `line 2, column 1: unknown field "colour"`,
		"'-': a":               `line 1, column 1: unknown field "-"`,
		"count: 2.5":           `line 1, column 8: count: expected a whole number, got "2.5"`,
		"wait: 5":              `line 1, column 7: wait: expected a duration such as 5s, got "5"`,
		"words:\n- a\n- [b]":   "line 3, column 3: words: expected a text",
		"words: a":             "line 1, column 8: words: expected a list",
		"env: {[a]: b}":        "line 1, column 7: env: a key must be a text",
		"[]":                   "line 1, column 1: expected a map",
	} {
		root, problem := Parse([]byte(text), Options{})
		if problem != nil {
			t.Fatalf("%q: %v", text, problem)
		}
		var f file
		err := Decode(root, &f)
		got := fmt.Sprint(f)
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
