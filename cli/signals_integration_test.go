//go:build integration && linux

package cli

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// longSim takes the simulator minutes.
const longSim = `name: long
about: Nobody rests for a long time.
clients: 2
locks: [basic]
length: 1000ttl
workload: {hold: 0.0001ttl, think: 0.0001ttl, retry: 0.0001ttl}
`

// TestInterruptInTheSimulator: what a child has recorded is stored and judged, when Ctrl-C
// is for everybody at the terminal and when somebody ends the program alone.
func TestInterruptInTheSimulator(t *testing.T) {
	for sig, all := range map[syscall.Signal]bool{syscall.SIGINT: true, syscall.SIGTERM: false} {
		t.Run(sig.String(), func(t *testing.T) {
			t.Parallel()
			v := start(t, t.TempDir(), "run", write(t, "long.yaml", longSim), "--lock", "basic", "--ttl", "1h")
			folder := store.Job{Scenario: "long.yaml", Lock: "basic", World: "sim", Seed: 1, TTL: time.Hour}.Dir(filepath.Join(v.dir, "runs"))
			v.await("the start", func() bool {
				_, err := os.Stat(filepath.Join(folder, store.RunFile))
				return err == nil && len(v.running(childVerb)) == 1
			})
			time.Sleep(500 * time.Millisecond) // something is played
			children := v.running(childVerb)
			v.signal(sig)
			if all {
				for _, pid := range children {
					_ = syscall.Kill(pid, sig) // it may have ended
				}
			}
			r := result{code: v.exit().ExitCode(), out: v.said("stdout"), errs: v.said("stderr")}
			r.want(t, reports.ExitError, "interrupted: undoing", "interrupted: 1 of 1 runs", "stored under runs", "RUN FAILED")
			h, _, err := store.ReadHistory(folder)
			if err != nil || len(h.Events) < 1000 {
				t.Errorf("the stored history: %v", err)
			}
			v.leftNothing(nil, false)
		})
	}
}
