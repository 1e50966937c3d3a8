//go:build integration && linux

package subprocess

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/testkit/usage"
)

// pageFaults returns those of the programs in one run, after their originals have started.
func pageFaults(t *testing.T, a *runner.App, planned string) int {
	t.Helper()
	run(t, a, planned, runner.Setting{Seed: 1, Fresh: true})
	run(t, a, planned, runner.Setting{Seed: 1})
	before := usage.PageFaults()
	run(t, a, planned, runner.Setting{Seed: 1})
	return usage.PageFaults() - before
}

// A garbage collection in a copy would write to the whole heap.
func TestPageFaultsOfNode(t *testing.T) {
	modules, _ := filepath.Abs("../../../adapters/node/node_modules")
	t.Setenv("NODE_PATH", modules)
	a := build(t, Options{Command: []string{"node", "unawaited.js"}})
	const most = 4000
	if n := pageFaults(t, a, "0s,0s/1m"); n > most {
		t.Errorf("%d page faults, want at most %d", n, most)
	}
}

func TestRunsOfSpringBootStartNoJVM(t *testing.T) {
	classes, _ := filepath.Abs("../testdata/incidents/target")
	t.Setenv("CLASSPATH", classes+"/classes:"+classes+"/dependency/*")
	a := build(t, Options{Command: []string{"java", "newsletter_job.Fixed"}})
	const oneStart = 25_000
	if n := pageFaults(t, a, "0s,0s/1m"); n > oneStart {
		t.Errorf("%d page faults, as if a JVM had started", n)
	}
}

func TestMemoryIsFlat(t *testing.T) {
	a := build(t, Options{Command: []string{"python3", "sale.py"}, Setup: "python3 sale.py setup"})
	after := func(runs int) (heap, programs, descriptors int) {
		for range runs {
			run(t, a, "0s,0s/20s/w1/pause-after/2/1s", runner.Setting{Seed: 1})
		}
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // the first leaves the contents of each sync.Pool
		runtime.ReadMemStats(&m)
		open, _ := os.ReadDir("/proc/self/fd")
		return int(m.HeapAlloc), usage.Memory(), len(open)
	}
	const runs, slack = 6, 256 << 10
	heap, programs, descriptors := after(runs)
	laterHeap, laterPrograms, laterDescriptors := after(9 * runs)
	if laterHeap > heap+slack || laterPrograms > 2*programs || laterDescriptors != descriptors {
		t.Errorf("after ten times the runs: heap %d to %d, programs %d to %d, descriptors %d to %d",
			heap, laterHeap, programs, laterPrograms, descriptors, laterDescriptors)
	}
}
