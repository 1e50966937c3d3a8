package holdfast

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/globalrand"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// patience is how long a run may have taken that is played again to see whether it
// comes out the same.
const patience = time.Second

// unrepeatable is said of a run that does not.
const unrepeatable = "this run does not repeat: with the same seed it came out differently a second time. " +
	"The lock decides something by what no seed reaches: the functions of math/rand/v2 (not those of math/rand, which are seeded), " +
	"the order of a map, or a select of which several cases are ready"

// repeats plays a run that failed once more, and says whether it came out the same.
func (c Config) repeats(s *scenarios.Scenario, entry impl.Spec, j store.Job, run reports.Run) bool {
	if run.HistorySHA256 == "" || run.WallSeconds > patience.Seconds() {
		return true
	}
	again, _ := c.crew.play(s, entry, j)
	return again.HistorySHA256 == run.HistorySHA256
}

// repeatable says so where the same seed will not give the same run.
func repeatable(t *testing.T) {
	t.Helper()
	if err := globalrand.Check(); err != nil {
		t.Logf("holdfast: %v", err)
	}
}

// repeatLine is what to type to see a run again, from where the test was started.
func repeatLine(test string, seed uint64) string {
	words := []string{fmt.Sprintf("%s=%d go test", seedVariable, seed)}
	where := "."
	if info, ok := debug.ReadBuildInfo(); ok {
		if path, ok := strings.CutSuffix(info.Path, ".test"); ok && path != "command-line-arguments" {
			where = path
		}
		for _, s := range info.Settings {
			if s.Key == "-tags" {
				words = append(words, "-tags "+runs.Quote(s.Value))
			}
		}
	}
	words = append(words, "-run "+runs.Quote(pattern(test)), "-artifacts", where)
	return strings.Join(words, " ")
}

// inProcess says whether the runs have to be played in this process: somebody wants it,
// or looks into it with a debugger, a profile or the coverage.
func inProcess() bool {
	if switchedOn(processVariable) || testing.CoverMode() != "" || traced() {
		return true
	}
	for _, f := range []string{"cpuprofile", "memprofile", "blockprofile", "mutexprofile", "trace", "fuzz"} {
		if value("test."+f) != "" {
			return true
		}
	}
	return false
}

// traced says whether a debugger has hold of this process, where the system tells.
func traced() bool {
	status, err := os.ReadFile("/proc/self/status")
	return err == nil && strings.Contains(string(status), "\nTracerPid:") && !strings.Contains(string(status), "\nTracerPid:\t0\n")
}
