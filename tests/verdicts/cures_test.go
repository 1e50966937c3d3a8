package verdicts

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// advice returns the Fix line that the row is about, or the part of it that is its own.
func (c cure) advice() string {
	check, kind, _ := strings.Cut(c.finding, ": ")
	return cmp.Or(c.fix, checks.Advice(check, kind))
}

var sentence = regexp.MustCompile(`^ ?[A-Z].* .*\.$`)

// sentencesIn returns the string literals that are whole sentences, in the files that match a pattern. A title is
// not one: it has neither a capital nor a period.
func sentencesIn(t *testing.T, pattern string) (all []string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(root, pattern))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		must(t, err)
		ast.Inspect(file, func(n ast.Node) bool {
			text, isLiteral := literalOf(n)
			if sentence.MatchString(text) {
				all = append(all, text)
			}
			return !isLiteral
		})
	}
	return all
}

// literalOf returns the text of a string literal, or of a sum of them.
func literalOf(n ast.Node) (string, bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(n.Value)
		return text, err == nil
	case *ast.BinaryExpr:
		left, isLeftLiteral := literalOf(n.X)
		if right, isRightLiteral := literalOf(n.Y); isLeftLiteral && isRightLiteral {
			return left + right, true
		}
	}
	return "", false
}

func TestEveryFixHasACure(t *testing.T) {
	fixes := sentencesIn(t, "checker/checks/*.go")
	for _, fix := range fixes {
		if !slices.ContainsFunc(cures, func(c cure) bool { return c.advice() == fix }) {
			t.Errorf("no row of cures shows that this advice cures its finding: %s", fix)
		}
	}
	for _, c := range cures {
		if !slices.Contains(fixes, c.advice()) {
			t.Errorf("the row for %s is about advice that package checks lacks: %q", c.finding, c.advice())
		}
	}
	for _, fix := range sentencesIn(t, "checker/judge/advice*.go") {
		t.Errorf("move this advice to checker/checks/fixes.go: %s", fix)
	}
}
