package holdfast_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

const (
	goRedis       = "github.com/redis/go-redis/v9"
	newestGoRedis = "v9.24.1"
)

// TestNewestGoRedis tests the example's locks as a user with the newest supported go-redis would.
// Every other test uses the oldest, which go.mod requires.
func TestNewestGoRedis(t *testing.T) {
	race.Never(t, "the example is tested by a go test of its own")
	needs.Slow(t, "it compiles holdfast with another go-redis")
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

// TestDocumentedGoRedisVersions keeps a routine upgrade from raising the version that users need.
func TestDocumentedGoRedisVersions(t *testing.T) {
	mod, err := os.ReadFile("go.mod")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("docs/how-to/go-test.md")
	if err != nil {
		t.Fatal(err)
	}
	oldest := regexp.MustCompile(goRedis + ` (\S+)`).FindSubmatch(mod)[1]
	if want := "go-redis " + string(oldest) + " to " + newestGoRedis; !strings.Contains(string(page), want) {
		t.Errorf("docs/how-to/go-test.md does not say that holdfast supports %s", want)
	}
}
