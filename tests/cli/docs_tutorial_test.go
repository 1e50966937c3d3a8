//go:build integration

package cli

import (
	"errors"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
)

// goFileName matches the file name that introduces a block of Go code.
var goFileName = regexp.MustCompile("`(\\w+\\.go)`")

// TestTutorial follows docs/tutorial.md in an empty directory: it writes the files that the
// page shows, runs its commands in order, and compares their output.
func TestTutorial(t *testing.T) {
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	var passed []bool
	for _, f := range manual.Fences(strings.Split(read(t, "../../docs/tutorial.md"), "\n")) {
		text := strings.Join(f.Text, "\n") + "\n"
		switch f.Language {
		case "go":
			name := goFileName.FindStringSubmatch(f.Intro)
			if name == nil {
				t.Fatalf("line %d: the text before the code names no file", f.First)
			}
			put(t, filepath.Join(dir, name[1]), text)
		case "sh":
			// The script ends with pwd so that the next block continues in the same directory.
			script := strings.ReplaceAll(text, "/path/to/holdfast", `"$HOLDFAST_CLONE"`) + "echo; pwd"
			out, ok := runShell(t, dir, script, "HOLDFAST_CLONE="+root)
			if !ok {
				t.Fatalf("line %d: %s%s", f.First, text, out)
			}
			lines := strings.Split(strings.TrimSpace(out), "\n")
			dir = lines[len(lines)-1]
		case "console":
			passed = append(passed, checkConsole(t, dir, f))
		}
	}
	// The bug is found, replayed and fixed.
	if want := []bool{false, false, true}; !slices.Equal(passed, want) {
		t.Errorf("the commands succeeded: %v, want %v", passed, want)
	}
	if out, _ := runShell(t, dir, "find _artifacts -name report.html"); !strings.HasSuffix(out, "/report.html\n") {
		t.Errorf("the replay left no report.html: %s", out)
	}
}

// TestExampleOutputIsAsShown runs the go commands of docs/locks.md in examples/orders.
func TestExampleOutputIsAsShown(t *testing.T) {
	commands := 0
	for _, f := range manual.Fences(strings.Split(read(t, "../../docs/locks.md"), "\n")) {
		if f.Language == "console" && strings.HasPrefix(f.Text[0], "$ go ") {
			commands++
			checkConsole(t, "../../examples/orders", f)
		}
	}
	if commands != 2 {
		t.Errorf("ran %d commands, want 2", commands)
	}
}

// checkConsole runs the command of a console block and compares its output with the block.
// It reports whether the command succeeded.
func checkConsole(t *testing.T, dir string, f manual.Fence, env ...string) bool {
	t.Helper()
	command, shown := f.Typed()
	out, ok := runShell(t, dir, command, env...)
	if missing, same := unlike(shown, strings.Split(strings.TrimRight(out, "\n"), "\n")); !same {
		t.Errorf("line %d: %s\nnot printed: %s\nprinted:\n%s", f.First+1, command, missing, out)
	}
	return ok
}

// runShell runs a script as on a developer's machine, even when this test runs in CI.
func runShell(t *testing.T, dir, script string, env ...string) (out string, ok bool) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir = dir
	cmd.Env = slices.Concat(cmd.Environ(), []string{onGitHub + "=", githubSummary + "="}, env)
	text, err := cmd.CombinedOutput()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return string(text), err == nil
}
