//go:build linux && long

package applications

import (
	"flag"
	"slices"
	"sync"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

var (
	quickBugs  = flag.Bool("quick", false, "run TestQuickSearches on the broken programs")
	quickTwins = flag.Bool("quick-twins", false, "run TestQuickSearches on their fixed twins")
)

// TestQuickSearches measures what --quick finds and costs. With -v it prints the runs of each search. It fails for a
// bug that only the full search finds, and for a twin that does not pass.
func TestQuickSearches(t *testing.T) {
	if !*quickBugs && !*quickTwins {
		needs.NotApplicable(t, "it needs -quick or -quick-twins")
	}
	searchQuickly := func(t *testing.T, p incidents.Pair, command []string) result {
		s := quickSearch(t, p, command)
		s.First = true
		return run(t, s, newRunner(t, p, &s, copies.Config{}))
	}
	bugs, twins := newRunCounts(t, "bugs"), newRunCounts(t, "twins")
	eachPair(t, func(t *testing.T, p incidents.Pair) {
		if *quickBugs && p.Missed == "" {
			r := searchQuickly(t, p, p.Broken)
			if r.report.ExitCode != judge.ExitViolation {
				t.Errorf("MISSED in %d runs: exit code %d, %+v", r.runs(), r.report.ExitCode, r.report.NotTested)
			} else {
				logFinding(t, p, r)
				bugs.add(r)
			}
		}
		if !*quickTwins {
			return
		}
		switch r := searchQuickly(t, p, p.Fixed); r.report.ExitCode {
		case judge.ExitExpected:
			t.Logf("the twin passes in %d runs", r.runs())
			twins.add(r)
		case judge.ExitViolation:
			found := r.findings[len(r.findings)-1]
			t.Errorf("ACCUSED in %d runs: %s in %v", r.runs(), found.Cause(), found.Plan)
		default:
			t.Errorf("UNKNOWN in %d runs: %s, %+v", r.runs(), r.report.Cases[0].Coverage.Unknown, r.report.NotTested)
		}
	})
}

// logFinding prints the finding that ended a search beside the pair's answer, which may come from another plan.
func logFinding(t *testing.T, p incidents.Pair, r result) {
	t.Helper()
	found := r.findings[len(r.findings)-1]
	t.Logf("found in %d runs: %s at %v (the witness has %s at %s) in %v",
		r.runs(), found.Cause(), found.Violation().Calls, p.Answer.Cause, p.Answer.Line, found.Plan)
}

func (r result) runs() int { return r.report.Cases[0].Searched }

// runCounts has the runs of some searches.
type runCounts struct {
	mu   sync.Mutex
	runs []int
}

// newRunCounts returns counts that are summarized at the end of a test.
func newRunCounts(t *testing.T, noun string) *runCounts {
	c := &runCounts{}
	t.Cleanup(func() {
		runs := slices.Sorted(slices.Values(c.runs))
		if n := len(runs); n > 0 {
			t.Logf("%d %s: median %d runs, nine in ten within %d, worst %d",
				n, noun, runs[n/2], runs[(9*n-1)/10], runs[n-1])
		}
	})
	return c
}

func (c *runCounts) add(r result) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runs = append(c.runs, r.runs())
}

// TestRunsToTheFirstFinding measures the order of plans. It counts all runs up to the report, including those that
// calibrate, shrink and confirm. With -v it prints the plan that has found each bug.
func TestRunsToTheFirstFinding(t *testing.T) {
	bugs := newRunCounts(t, "bugs")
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
