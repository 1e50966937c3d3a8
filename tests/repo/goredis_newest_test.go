//go:build long

package repo

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TestNewestGoRedis tests the example's locks as a user with the newest supported go-redis would.
// Every other test uses the oldest, which go.mod requires.
func TestNewestGoRedis(t *testing.T) {
	enterRoot(t)
	dir := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join("examples/orders", name))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	modfile := "-modfile=" + filepath.Join(dir, "go.mod")
	get := exec.Command("go", "get", modfile, goRedis+"@"+newestGoRedis)
	get.Dir = "examples/orders"
	if out, err := get.CombinedOutput(); err != nil {
		t.Fatalf("go get: %v\n%s", err, out)
	}
	// Since v9.23 most of the build goes into generated wrappers that are never called.
	const fast = "-N -l -dwarf=false"
	out, _ := inExample(t, modfile, "-mod=mod", "-gcflags=github.com/redis/...="+fast, "-gcflags=github.com/holdfast-io/...="+fast,
		"-short", "-run", "^(TestLocker|TestReference|TestBuggyLocker)$")
	wantAll(t, out, "holdfast: TestLocker: PASSED  no bugs found", "holdfast: TestReference: PASSED  no bugs found",
		"FAILED  1 bug", "BUG  release deletes another client's lock", "at buggy.go:10 BuggyLocker.Unlock")
}
