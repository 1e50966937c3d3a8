package yamlfile

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
)

func TestLimits(t *testing.T) {
	r := strings.Repeat
	keys := func(n int) (text string) {
		for i := range n {
			text += fmt.Sprintf("k%d: 1\n", i)
		}
		return text
	}
	for _, c := range []struct {
		want  string
		limit int
		file  func(n int) string
	}{
		{"nested more than 20", maxDepth, func(n int) string { return r("[", n) + r("]", n) }},
		{"nested more than 20", maxDepth, func(n int) string { return r("{a: ", n) + "1" + r("}", n) }},
		{"nested more than 20", maxDepth, func(n int) string { return r("- ", n) + "x" }},
		{"more than 1000 keys", maxKeys, keys},
		{"longer than 1024 bytes", maxPath, func(n int) string { return "a:\n " + r("k", n-3) + ": 1" }},
		{"more than 20000 YAML tokens", maxTokens / 2, func(n int) string { return r("- 1\n", n) }},
		{"document markers", maxMarkers, func(n int) string { return "a: 1\n" + r("---\n", n) }},
		{"blank lines", maxBlank, func(n int) string { return "a: |\n x\n" + r("\n", n) + "b: 1" }},
		{"tabs in one line", maxRepeat, func(n int) string { return `a: "` + r("\t", n) + `x"` }},
		{`consecutive "<"`, maxRepeat, func(n int) string { return "a: " + r("<", n) }},
		{"64 KiB", MaxSize, func(n int) string { return r("x", n) }},
	} {
		if root, problem := Parse([]byte(c.file(c.limit)), Options{}); problem != nil || root == nil {
			t.Errorf("%s: at the limit: %v", c.want, problem)
		}
		if _, problem := Parse([]byte(c.file(c.limit+1)), Options{}); problem == nil || !strings.Contains(problem.Message, c.want) {
			t.Errorf("past the limit: got %v, want %q", problem, c.want)
		}
	}
}

func TestAliases(t *testing.T) {
	for text, want := range map[string]string{
		"a: &x 1\nb: *x":   "",
		"a: &x [*x]":       "once its aliases are expanded",
		"a: &x 1\nb: &x 2": "defined twice",
	} {
		_, problem := Parse([]byte(text), Options{Aliases: true})
		if (problem == nil) != (want == "") || problem != nil && !strings.Contains(problem.Message, want) {
			t.Errorf("%q: got %v, want %q", text, problem, want)
		}
	}
}

// depthOf measures how deeply collections are nested in a tree.
type depthOf struct {
	depth   int
	deepest *int
}

func (d depthOf) Visit(n ast.Node) ast.Visitor {
	switch n.(type) {
	case *ast.MappingNode, *ast.SequenceNode:
		d.depth++
	}
	*d.deepest = max(*d.deepest, d.depth)
	return d
}

// checkDepth fails if the parser accepts text and nests it more deeply than shape predicts. It
// reports whether the parser accepted it.
func checkDepth(t *testing.T, text string) bool {
	if _, problem := Parse([]byte(text), Options{Aliases: true}); problem != nil || strings.ContainsAny(text, "#\r") {
		return false
	}
	file, err := parser.Parse(tokenize(text), 0)
	if err != nil {
		return false
	}
	documents, _ := parser.CreateGroupedTokens(tokenize(text))
	actual, predicted := 0, 0
	for i, doc := range documents {
		var s shape
		for _, token := range doc.Group.Tokens {
			s.add(token)
			predicted = max(predicted, len(s.open))
		}
		if body := file.Docs[i].Body; body != nil {
			ast.Walk(depthOf{0, &actual}, body)
		}
	}
	if actual > predicted+1 { // a tag can turn a scalar into an empty collection
		t.Errorf("%q: the parser nests %d levels, shape predicts %d", text, actual, predicted)
	}
	return true
}

func TestShapeFollowsTheParser(t *testing.T) {
	parts := []string{"- ", "-\n", "K: ", "K:\n", "\n", "\n", " ", "  ", "[", "]", "{", "}", ", ", "x", "? ", ": ", "&K ", "&K\n", "!t\n", "!t "}
	rng, accepted := rand.New(rand.NewPCG(1, 2)), 0
	draw := func(n int) (text string) {
		for range n {
			text += parts[rng.IntN(len(parts))]
		}
		return text
	}
	for range 10_000 {
		text := draw(rng.IntN(2)) + strings.Repeat(draw(1+rng.IntN(5)), 4) + strings.Repeat(draw(rng.IntN(3)), 4)
		for i := 0; strings.Contains(text, "K"); i++ {
			text = strings.Replace(text, "K", "k"+string(rune('a'+i)), 1)
		}
		if checkDepth(t, text) {
			accepted++
		}
	}
	if accepted < 500 {
		t.Errorf("only %d documents were valid", accepted)
	}
}

func FuzzShape(f *testing.F) {
	for _, text := range []string{"a:\n-\nb:\n-\nc: 1", "[ - - - x ]", "{a:\n b: 1\n }, c: {d: 1}}", "- !t\n- &a\n- ? k\n  : v"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { checkDepth(t, text) })
}

func TestTabsInValues(t *testing.T) {
	for text, want := range map[string]string{
		"a: python3\tlock.py\nb: 1\n": "python3\tlock.py",
		"a: 1\t0\n":                   "1\t0",
		"a: x \t y\t# comment\n":      "x \t y",
		"a: x\ty\n  x\ty\n":           "x\ty x\ty",
		"a:\tx\t\n":                   "x",
		"a: 'x\ty'\n":                 "x\ty",
		"a: |\n  x\ty\n  xy\n":        "x\ty\nxy\n",
	} {
		root, problem := Parse([]byte(text), Options{})
		if problem != nil {
			t.Fatalf("%q: %v", text, problem)
		}
		var got map[string]any
		if err := yaml.NodeToValue(root, &got); err != nil || got["a"] != want {
			t.Errorf("%q: got %q, %v, want %q", text, got["a"], err, want)
		}
	}
	if _, problem := Parse([]byte("a: \"x\ty\"\nb: 1\n"), Options{}); problem == nil || !strings.Contains(problem.Message, `write it as \t`) {
		t.Errorf("a tab in double quotes: %v", problem)
	}
}
