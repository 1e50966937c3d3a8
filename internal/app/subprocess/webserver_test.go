//go:build linux && (integration || long)

package subprocess

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

const post = "curl -s -X POST localhost:$PORT"

func hasOutput(recorded *trace.Trace, line string) bool {
	return slices.ContainsFunc(recorded.Events, func(e trace.Event) bool { return e.Kind == trace.Output && e.Shown == line })
}

// testWebServer verifies that a server of testdata/services is started once, and that its copies
// behave like a fresh start, also while they shut down.
func testWebServer(t *testing.T, command string, repeats int) {
	t.Helper()
	needs.Programs(t, "curl", strings.Fields(command)[0])
	a := build(t, Options{Command: []string{"sh", "-c", command}, Requests: []string{post}, Once: `ticket \d+`})
	t.Chdir("../services")
	_, err := os.Stat("lib")
	needs.Met(t, err)
	t.Setenv("PYTHONPATH", "lib:../programs")
	// As in a search, the first run is not compared: it lists the classes that a JVM later preloads.
	run(t, a, "0s+1s/1m", runner.Setting{Seed: 1, Fresh: true})
	for planned, want := range map[string]string{"0s+1s/1m": "ticket 2", "0s/1m/w1/sigterm/2/0s": "ticket 1"} {
		fresh := run(t, a, planned, runner.Setting{Seed: 1, Fresh: true, Fingerprinted: true, Compared: true})
		if !hasOutput(fresh, want) {
			t.Fatalf("%s: want %q in %+v", planned, want, fresh.Events)
		}
		for range repeats {
			copied := run(t, a, planned, runner.Setting{Seed: 1, Fingerprinted: true, Compared: true})
			if !copied.Copied || copied.Slow != "" || !slices.Equal(copied.Fingerprint, fresh.Fingerprint) || copied.Digest != fresh.Digest {
				t.Fatalf("%s: want a copy that equals a fresh start:\n%+v\n%+v", planned, copied, fresh)
			}
		}
	}
}
