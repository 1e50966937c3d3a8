// Package golden compares output with files in the testdata directory of the package under test.
// Wording belongs in such files: "go test -update" rewrites them, and the diff shows the change.
package golden

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// Updating reports whether the test was asked to rewrite what it expects.
func Updating() bool { return *update }

// dir is resolved at startup, because tests change the working directory.
var dir, dirErr = filepath.Abs("testdata")

// Check compares got with the file testdata/name, and reports the first line that differs.
func Check(t testing.TB, name, got string) {
	t.Helper()
	if dirErr != nil {
		t.Fatal(dirErr)
	}
	path := filepath.Join(dir, name)
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got == string(want) {
		return
	}
	const end = "(end of file)"
	gotLines, wantLines := strings.Split(got+end, "\n"), strings.Split(string(want)+end, "\n")
	i := 0
	for i < min(len(gotLines), len(wantLines))-1 && gotLines[i] == wantLines[i] {
		i++
	}
	t.Errorf("testdata/%s:%d differs (go test -update rewrites the file)\n got: %s\nwant: %s",
		name, i+1, gotLines[i], wantLines[i])
}
