//go:build integration

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/release"
)

func TestCheck(t *testing.T) {
	needs.Programs(t, "git")
	dir := write(t, nil)
	if err := os.Symlink("go.mod", filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	git := exec.Command("sh", "-ec", "git init -q; git add .; git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm release")
	git.Dir = dir
	if out, err := git.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if _, _, err := check(dir, release.Latest); err == nil || !strings.Contains(err.Error(), "--unshallow") {
		t.Errorf("a revision that is missing: %v", err)
	}
	edit := func(text string) {
		if err := os.WriteFile(filepath.Join(dir, "b", "b.go"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	edit("package b\n")
	if changes, n, err := check(dir, "HEAD"); err != nil || n != 2 || strings.Join(changes, "\n") != "./b.Print: removed" {
		t.Errorf("a removed function: %q in %d packages, %v", changes, n, err)
	}
	edit("package b\nvar _ = missing\n")
	if _, _, err := check(dir, "HEAD"); err == nil {
		t.Error("a package that does not compile: no error")
	}
}
