package cli

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/cli/builtin"
	"github.com/holdfast-io/holdfast/cli/servers"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// whole is the full program, as in cmd/holdfast.
var whole = Program{Catalogue: builtin.Locks(), Servers: servers.Real()}

// wholeDependencies returns the dependencies of whole's commands.
func wholeDependencies(t testing.TB) *dependencies {
	t.Helper()
	has, err := whole.assemble(io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	return has
}

// TestMain lets the test binary act as the program when it is started with a command. A command that runs in this
// process starts its workers in that way.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && !strings.HasPrefix(os.Args[1], "-") {
		whole.Main()
	}
	os.Exit(m.Run())
}

// result is the exit code and output of a command line.
type result struct {
	code      int
	out, errs string
}

// invoke runs a command line in this process.
func invoke(t *testing.T, args ...string) result {
	t.Helper()
	var out, errs bytes.Buffer
	code := whole.execute(context.Background(), args, strings.NewReader(""), &out, &errs)
	return result{code: code, out: out.String(), errs: errs.String()}
}

// want checks the exit code, and that stdout or stderr contains each of the words.
func (r result) want(t *testing.T, code int, words ...string) result {
	t.Helper()
	if r.code != code {
		t.Errorf("exit code %d, want %d\nstdout: %.2000s\nstderr: %.2000s", r.code, code, r.out, r.errs)
	}
	for _, w := range words {
		if !strings.Contains(r.out+r.errs, w) {
			t.Errorf("%q is missing in\nstdout: %.2000s\nstderr: %.2000s", w, r.out, r.errs)
		}
	}
	return r
}

// refuses checks the exit code, and compares the error message with the golden file.
func (r result) refuses(t *testing.T, code int, labels ...string) {
	t.Helper()
	golden.Wording(t, r.want(t, code).errs, labels...)
}

// lacks checks that the output does not contain word.
func (r result) lacks(t *testing.T, word string) {
	t.Helper()
	if strings.Contains(r.out+r.errs, word) {
		t.Errorf("%q is in\nstdout: %.2000s\nstderr: %.2000s", word, r.out, r.errs)
	}
}

func put(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// write writes a file in a temporary directory and returns its path.
func write(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	put(t, path, content)
	return path
}

func read(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// oneRun returns the path of a suite that runs one scenario once for each of the comma-separated locks.
func oneRun(t *testing.T, locks, scenario string) string {
	t.Helper()
	return write(t, "suite.yaml", "runs: [{locks: ["+locks+"], scenarios: ["+scenario+"], seeds: 1}]\n")
}
