//go:build linux && long

package applications

import (
	"slices"
	"sync"
	"testing"

	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

// TestRunsToTheFirstFinding measures the order of plans. It counts all runs up to the report, including those that
// calibrate, shrink and confirm. With -v it prints the plan that has found each bug.
func TestRunsToTheFirstFinding(t *testing.T) {
	var mu sync.Mutex
	var runs []int
	t.Cleanup(func() {
		slices.Sort(runs)
		if n := len(runs); n > 0 {
			t.Logf("%d bugs: median %d runs, nine in ten within %d, worst %d", n, runs[n/2], runs[(9*n-1)/10], runs[n-1])
		}
	})
	found := slices.DeleteFunc(loadPairs(t), func(p incidents.Pair) bool { return p.Missed != "" })
	eachOf(t, found, func(t *testing.T, p incidents.Pair) {
		r := searchLive(t, p, p.Broken)
		if r.report.ExitCode != judge.ExitViolation {
			t.Fatalf("the bug is missed: exit code %d with %+v", r.report.ExitCode, r.report.NotTested)
		}
		t.Logf("%d runs, %v", r.report.Cases[0].Searched, r.findings[len(r.findings)-1].Plan)
		mu.Lock()
		defer mu.Unlock()
		runs = append(runs, r.report.Cases[0].Searched)
	})
}
