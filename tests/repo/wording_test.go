package repo

import (
	"errors"
	"go/ast"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// An update keeps the entries of tests that did not run, so it cannot remove those of a deleted test.
func TestEveryWordingHasItsTest(t *testing.T) {
	functions := map[string]map[string]bool{} // by directory
	for _, s := range sources(t) {
		dir := path.Dir(s.path)
		if functions[dir] == nil {
			functions[dir] = map[string]bool{}
		}
		for _, declaration := range s.file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok {
				functions[dir][f.Name.Name] = true
			}
		}
	}
	entries := 0
	for dir, exists := range functions {
		file := path.Join(dir, "testdata", golden.WordingFile)
		text, err := os.ReadFile(file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		for key := range golden.Entries(string(text)) {
			entries++
			if test, _, _ := strings.Cut(strings.Fields(key)[0], "/"); !exists[test] {
				t.Errorf("%s: delete the entry %q, whose test does not exist", file, key)
			}
		}
	}
	if entries == 0 {
		t.Error("no entry was found: the test looks in the wrong place")
	}
}
