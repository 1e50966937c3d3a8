//go:build linux && long

package applications

import (
	"slices"
	"sync"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

// TestQuickSearches measures what --quick finds and costs. With -v it prints the runs of each search, and at the end
// how many bugs it has found, and each miss. It fails for a bug that only the full search finds, and for a twin that
// does not pass.
func TestQuickSearches(t *testing.T) {
	t.Run("bugs", func(t *testing.T) {
		bugs := newRunCounts(t, "bugs found")
		eachPair(t, func(t *testing.T, p incidents.Pair) {
			if p.Missed != "" {
				bugs.miss(p.Name + " (the full search misses it too)")
				return
			}
			r := searchQuickly(t, p, p.Broken)
			if r.report.ExitCode != judge.ExitViolation {
				bugs.miss(p.Name)
				t.Fatalf("MISSED in %d runs: exit code %d, %+v", r.runs(), r.report.ExitCode, r.report.NotTested)
			}
			logFinding(t, p, r)
			bugs.add(r)
		})
	})
	t.Run("twins", func(t *testing.T) {
		twins := newRunCounts(t, "twins passed")
		eachPair(t, func(t *testing.T, p incidents.Pair) {
			switch r := searchQuickly(t, p, p.Fixed); r.report.ExitCode {
			case judge.ExitExpected:
				t.Logf("the twin passes in %d runs", r.runs())
				twins.add(r)
			case judge.ExitViolation:
				found := r.findings[len(r.findings)-1]
				twins.miss(p.Name + " (accused)")
				t.Errorf("ACCUSED in %d runs: %s in %v", r.runs(), found.Cause(), found.Plan)
			default:
				twins.miss(p.Name + " (unknown)")
				t.Errorf("UNKNOWN in %d runs: %+v", r.runs(), r.report.NotTested)
			}
		})
	})
}

func searchQuickly(t *testing.T, p incidents.Pair, command []string) result {
	s := newSearch(t, p, command, "")
	s.Quick, s.First = true, true
	executor := newRunner(t, p, &s, copies.Config{})
	return run(t, s, executor)
}

// logFinding prints the finding that ended a search beside the pair's answer, which may come from another plan.
func logFinding(t *testing.T, p incidents.Pair, r result) {
	t.Helper()
	found := r.findings[len(r.findings)-1]
	t.Logf("found in %d runs: %s at %v (the witness has %s at %s) in %v",
		r.runs(), found.Cause(), found.Violation().Calls, p.Answer.Cause, p.Answer.Line, found.Plan)
}

func (r result) runs() int { return r.report.Cases[0].Searched }

// runCounts has the runs of the searches that have had the right result, and the names of the others.
type runCounts struct {
	mu     sync.Mutex
	runs   []int
	misses []string
}

// newRunCounts returns counts that are summarized at the end of a test.
func newRunCounts(t *testing.T, noun string) *runCounts {
	c := &runCounts{}
	t.Cleanup(func() {
		runs := slices.Sorted(slices.Values(c.runs))
		if n := len(runs); n > 0 {
			t.Logf("%d of %d %s: median %d runs, nine in ten within %d, worst %d",
				n, n+len(c.misses), noun, runs[n/2], runs[(9*n-1)/10], runs[n-1])
		}
		for _, name := range slices.Sorted(slices.Values(c.misses)) {
			t.Logf("not among the %s: %s", noun, name)
		}
	})
	return c
}

func (c *runCounts) add(r result) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runs = append(c.runs, r.runs())
}

func (c *runCounts) miss(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.misses = append(c.misses, name)
}

// TestRunsToTheFirstFinding measures the order of plans. It counts all runs up to the report, including those that
// calibrate, shrink and confirm. With -v it prints the plan that has found each bug.
func TestRunsToTheFirstFinding(t *testing.T) {
	bugs := newRunCounts(t, "bugs found")
	found := slices.DeleteFunc(loadPairs(t), func(p incidents.Pair) bool { return p.Missed != "" })
	eachOf(t, found, func(t *testing.T, p incidents.Pair) {
		r := searchLive(t, p, p.Broken)
		if r.report.ExitCode != judge.ExitViolation {
			t.Fatalf("the bug is missed: exit code %d with %+v", r.report.ExitCode, r.report.NotTested)
		}
		logFinding(t, p, r)
		bugs.add(r)
	})
}
