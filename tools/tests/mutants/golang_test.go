//go:build integration || long

package mutants

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tools/internal/mutate"
	"github.com/holdfast-io/holdfast/tools/internal/rewrite"
)

// goLock is a lock of the holdfast command, and the package whose code is mutated.
type goLock struct {
	name, pkg string
	// unused names the scripts that the lock builds and never sends.
	unused []string
	// isSlow selects the quick gate, unless a mutant is recorded with [onlyInFull].
	isSlow bool
}

var goLocks = []goLock{
	{name: "redislock+retry", pkg: "github.com/bsm/redislock", unused: []string{"luaPTTL"}},
	{name: "redsync", pkg: "github.com/go-redsync/redsync/v4", unused: []string{"touchWithSetNXScript"}, isSlow: true},
	{name: "basic", pkg: "./impl/basic", unused: []string{"grantWithFence"}},
	{name: "reentrant", pkg: "./impl/reentrant", unused: []string{"grantWithFence"}},
	{name: "watchdog", pkg: "./impl/watchdog", unused: []string{"grantWithFence"}},
	{name: "redlock", pkg: "./impl/redlock", unused: []string{"grantWithFence"}, isSlow: true},
	{name: "service", pkg: "./impl/service", unused: []string{"grantWithFence"}},
}

// sampleSize is the number of each lock's mutants that CI gates.
const sampleSize = 3

// TestGoLocks gates the mutants that change a value in the runs of the original lock. As a team would, it
// first accepts the original's findings in a baseline.
func TestGoLocks(t *testing.T) {
	needs.Programs(t, "go")
	program, mutants := buildMutants(t)
	for _, lock := range goLocks {
		t.Run(lock.name, func(t *testing.T) {
			t.Parallel()
			baseline, markers := filepath.Join(t.TempDir(), "baseline.json"), t.TempDir()
			g := gate{program, []string{"--lock", lock.name, "--baseline", baseline}}
			g.passOriginal(t, []string{mutate.MarkersVariable + "=" + markers}, "--update-baseline")
			reached := map[string]int{}
			for _, m := range mutants[lock.name] {
				if _, err := os.Stat(filepath.Join(markers, strconv.Itoa(m.Number))); err == nil {
					reached[m.Name] = m.Number
				}
			}
			names, recorded := slices.Sorted(maps.Keys(reached)), readRecord(t, lock.name)
			if !needs.Long() && !*update {
				isNew := func(name string) bool { return recorded[name] == "" }
				names = draw(slices.DeleteFunc(names, isNew), sampleSize)
			}
			compare(t, lock.name, names, func(t *testing.T, name string) (string, []byte) {
				env := []string{fmt.Sprint(mutate.NumberVariable, "=", reached[name])}
				if lock.isSlow && !strings.HasSuffix(recorded[name], onlyInFull) {
					return g.outcome(t, env, "--quick")
				}
				return g.outcome(t, env)
			})
		})
	}
}

// draw returns up to n of the names, the same every time.
func draw(names []string, n int) []string {
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names[:min(n, len(names))]
}

// buildMutants builds the holdfast command with all mutants, and lists them by lock.
func buildMutants(t *testing.T) (program string, mutants map[string][]mutate.Mutant) {
	work := t.TempDir()
	modfile := filepath.Join(work, "go.mod")
	for _, name := range []string{"go.mod", "go.sum"} {
		content, err := os.ReadFile(filepath.Join(root, name))
		must(t, err)
		must(t, os.WriteFile(filepath.Join(work, name), content, 0o600))
	}
	var schema mutate.Schema
	files, mutants := rewrite.Overlay{}, map[string][]mutate.Mutant{}
	for _, lock := range goLocks {
		pkg, err := rewrite.Load(root, lock.pkg)
		must(t, err)
		var sources map[string][]byte
		sources, mutants[lock.name], err = schema.Add(pkg, lock.unused)
		must(t, err)
		dir := pkg.Dir
		if !pkg.Module.Main { // an overlay cannot replace a file in the module cache
			dir = filepath.Join(work, lock.name)
			must(t, os.CopyFS(dir, os.DirFS(pkg.Dir)))
			runGo(t, "mod", "edit", "-go", "1.27.0", filepath.Join(dir, "go.mod")) // the switches are generic
			runGo(t, "mod", "edit", "-replace", pkg.Module.Path+"="+dir, modfile)
		}
		for name, source := range sources {
			files[filepath.Join(dir, name)] = source
		}
	}
	overlay, err := files.Write(work)
	must(t, err)
	program = filepath.Join(work, "holdfast")
	runGo(t, "build", "-mod=mod", "-modfile", modfile, "-overlay", overlay, "-o", program, "./cmd/holdfast")
	return program, mutants
}

func runGo(t *testing.T, args ...string) {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Dir = root
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go %s: %v\n%s", args[0], err, output)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
