package main

import (
	"maps"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

type files map[string]string

const (
	definition = "type Run struct{ Seed int; Next *Run }\nfunc (*Run) Stop() {}\n"
	rest       = "const Max = 3\nfunc Last[T any](s []T) T { return s[0] }\ntype Box[T any] struct{ V T }\nfunc (b Box[T]) Get() T { return b.V }\n"
	alias      = "package a\nimport \"example.com/m/internal/core\"\ntype Run = core.Result\n" + rest
)

var (
	released = files{
		"go.mod": "module example.com/m\ngo 1.26\n",
		"a/a.go": "package a\n" + definition + rest,
		"b/b.go": "package b\nimport \"example.com/m/a\"\nfunc Print(map[string][]*a.Run, a.Box[a.Run]) {}\n",
	}
	moved = "package core\n" + strings.ReplaceAll(definition, "Run", "Result")
)

// write makes a module of the release with some files replaced, or removed if empty.
func write(t *testing.T, changed files) string {
	t.Helper()
	all, tree, dir := maps.Clone(released), fstest.MapFS{}, t.TempDir()
	maps.Copy(all, changed)
	for name, text := range all {
		if text != "" {
			tree[name] = &fstest.MapFile{Data: []byte(text)}
		}
	}
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestIncompatible(t *testing.T) {
	edit := func(old, new string) files { return files{"a/a.go": strings.Replace(released["a/a.go"], old, new, 1)} }
	move := func(old, new string) files {
		return files{"a/a.go": alias, "internal/core/core.go": strings.Replace(moved, old, new, 1)}
	}
	for _, c := range []struct {
		name          string
		before, after files
		want          string // empty if compatible
	}{
		{"unchanged", nil, nil, ""},
		{"name added", nil, edit("const", "var New int\nconst"), ""},
		{"type moved behind an alias", nil, move("", ""), ""},
		{"name removed", nil, edit("const Max = 3", ""), "./a.Max: removed"},
		{"constant changed", nil, edit("= 3", "= 4"), "./a.Max: value changed"},
		{"generic method removed", nil, edit("Get", "get"), "Get: removed"},
		{"interface loses a method", edit("const", "type I interface{ A(); B() }\nconst"),
			edit("const", "type I interface{ A() }\nconst"), "I.B: removed"},
		{"package removed", nil, files{"b/b.go": ""}, "package example.com/m/b: removed"},
		{"moved type loses a field", nil, move("Seed int;", ""), "./a.Run.Seed: removed"},
		{"moved type loses a method", nil, move("Stop", "stop"), "Stop: removed"},
		{"internal type behind an alias loses a field", move("", ""), move("Seed int;", ""), "Seed: removed"},
		{"type copied in place of an alias", nil, files{
			"internal/core/core.go": moved,
			"b/b.go":                "package b\nimport (\"example.com/m/a\"; \"example.com/m/internal/core\")\nfunc Print(map[string][]*core.Result, a.Box[a.Run]) {}\n",
		}, "./b.Print: changed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			before, err := load(write(t, c.before))
			if err != nil {
				t.Fatal(err)
			}
			after, err := load(write(t, c.after))
			if err != nil {
				t.Fatal(err)
			}
			got := strings.Join(incompatible(before, after), "\n")
			if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
