//go:build long

package worlds

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/assembly"
)

// No built-in scenario has a strike, so this test takes those that show the bugs of mutants.
func TestParityOfStrikes(t *testing.T) {
	needServers(t)
	var jobs []archive.Job
	var want [][]string
	for _, c := range []struct{ story, mutant, original string }{
		{"late-release", "identifier-per-object", "reference"},
		{"slow-reply", "until-from-reply", "reference"},
		{"lost-release", "release-tries-once", "reference"},
		{"vote-without-reply", "redlock-release-only-yes", "redlock"},
	} {
		for _, lock := range []string{c.mutant, c.original} {
			file := filepath.Join("../../internal/lock/assembly/testdata/stories", c.story+".yaml")
			job := archive.Job{Scenario: file, Lock: lock, World: "sim", Seed: 1, TTL: 4 * time.Second}
			simulated, _ := assembly.Play(t.Context(), job, "")
			if hasFindings := len(findings(simulated)) > 1; hasFindings != (lock == c.mutant) {
				t.Fatalf("%s / %s in the simulator: %q %s", c.story, lock, findings(simulated), simulated.Error)
			}
			job.World = "process"
			jobs, want = append(jobs, job), append(want, findings(simulated))
		}
	}
	same := func(i int, r judge.Run) bool { return slices.Equal(findings(r), want[i]) }
	for i, r := range runJobs(t, t.TempDir(), jobs, 4, same) {
		if !same(i, r) {
			t.Errorf("%s / %s: got %q %s, want %q", r.Scenario, r.Lock, findings(r), r.Error, want[i])
		}
	}
}

// findings returns the verdict of a run, followed by the distinct kinds and severities of its violations.
func findings(r judge.Run) []string {
	var found []string
	for _, c := range r.Checks {
		for _, v := range c.Violations {
			found = append(found, v.Kind+" "+string(v.Severity))
		}
	}
	slices.Sort(found)
	return append([]string{string(r.Verdict)}, slices.Compact(found)...)
}
