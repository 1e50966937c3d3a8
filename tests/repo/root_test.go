package repo

import (
	"io/fs"
	"path/filepath"
	"testing"
)

// root is the module's directory.
var root, _ = filepath.Abs("../..")

// enterRoot changes to the module's directory and lists the source tree. go test does not see what a
// child process reads, but it discards a cached result when a file in a listed directory changes.
func enterRoot(t *testing.T) {
	t.Helper()
	t.Chdir(root)
	err := filepath.WalkDir(".", func(p string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && notOurs(p) {
			return fs.SkipDir
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestRootHasOnlyExamples(t *testing.T) {
	t.Chdir(root)
	files, err := filepath.Glob("*_test.go")
	if err != nil || len(files) != 1 || files[0] != "example_test.go" {
		t.Errorf("the root has %q (%v): tests of the Go API belong in tests/goapi", files, err)
	}
}
