//go:build linux && long

package applications

import (
	"slices"
	"sync"
	"testing"
)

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
