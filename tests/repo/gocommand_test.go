//go:build integration || long

package repo

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// inExample runs go test in the example module, as its owner would.
func inExample(t *testing.T, args ...string) (out string, ok bool) {
	t.Helper()
	return goTest(t, "examples/orders", args...)
}

// goTest runs go test in a directory of the module. Vetting is left to "make vet".
func goTest(t *testing.T, dir string, args ...string) (out string, ok bool) {
	t.Helper()
	enterRoot(t)
	cmd := exec.Command("go", append([]string{"test", "-vet=off"}, args...)...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "HOLDFAST_TESTDATA=off")
	text, err := cmd.CombinedOutput()
	if strings.Contains(string(text), "go mod tidy") {
		t.Fatalf("examples/orders/go.mod is behind the module's: run go mod tidy in examples/orders\n%s", text)
	}
	return string(text), err == nil
}

func wantAll(t *testing.T, text string, wanted ...string) {
	t.Helper()
	missing := slices.DeleteFunc(wanted, func(want string) bool { return strings.Contains(text, want) })
	if len(missing) > 0 {
		t.Errorf("%q missing in\n%.8000s", missing, text)
	}
}
