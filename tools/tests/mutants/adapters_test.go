//go:build linux && long

package mutants

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tools/internal/mutate"
)

// adapterLock is a library behind one of the project's adapters.
type adapterLock struct {
	name string
	// dir is in ./adapters, and has the lock file and the installed source.
	dir, source string
	// unused names the declarations that the adapter does not reach.
	unused []string
}

var adapterLocks = []adapterLock{
	{"redis-py", "python", "lib/redis/lock.py", []string{
		"LUA_REACQUIRE_SCRIPT", "__enter__", "__exit__", "locked", "owned", "reacquire", "do_reacquire",
	}},
	{"node-redlock", "node", "node_modules/redlock/redlock.js", []string{"quit", "disposer"}},
}

// drawnMutants is the number of each library's mutants that are gated.
const drawnMutants = 20

// TestAdapters runs the quick gate on a sample of mutants. A whole gate through an adapter takes minutes.
func TestAdapters(t *testing.T) {
	needs.Programs(t, "go", "cc", "cp", "python3", "node")
	program := filepath.Join(t.TempDir(), "holdfast")
	runGo(t, "build", "-tags", "small", "-o", program, "./cmd/holdfast")
	for _, lock := range adapterLocks {
		t.Run(lock.name, func(t *testing.T) {
			t.Parallel()
			original, err := os.ReadFile(filepath.Join(root, "adapters", lock.dir, lock.source))
			needs.Met(t, err)
			sources := map[string]string{}
			for _, variant := range mutate.Variants(lock.source, string(original), lock.unused) {
				sources[variant.Name] = variant.Source
			}
			g := gate{program, []string{"--quick"}}
			g.passOriginal(t, nil, "--lock", lock.install(t, string(original)))
			names := draw(slices.Sorted(maps.Keys(sources)), drawnMutants)
			compare(t, lock.name, names, func(t *testing.T, name string) (string, []byte) {
				return g.outcome(t, nil, "--lock", lock.install(t, sources[name]))
			})
		})
	}
}

// install copies the adapter with another source of its library, and returns the path of its lock file.
func (l adapterLock) install(t *testing.T, source string) string {
	work, err := os.MkdirTemp("", "holdfast-mutant-") // a test's name may have a comma, at which --lock splits
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(work)) })
	dir := filepath.Join(work, "adapters", l.dir)
	must(t, os.Mkdir(filepath.Dir(dir), 0o700))
	// Unlike os.CopyFS, cp keeps the times of the files, so Python need not compile them again.
	must(t, exec.Command("cp", "-a", filepath.Join(root, "adapters", l.dir), dir).Run())
	must(t, os.WriteFile(filepath.Join(dir, l.source), []byte(source), 0o600))
	packages, err := filepath.Abs(filepath.Join(root, "packages"))
	must(t, err)
	must(t, os.Symlink(packages, filepath.Join(work, "packages")))
	return filepath.Join(dir, l.name+".yaml")
}
