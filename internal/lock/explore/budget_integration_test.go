//go:build integration

package explore

import (
	"testing"
)

// TestABoundedSearchFindsTheBug: 300 runs find what the whole search finds in
// thousands.
func TestABoundedSearchFindsTheBug(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ lock, check, kind, cause string }{
		{"release-without-owner-check", "exclusion", "broken", "client pause at worked"},
		{"cleanup-on-cancelled-context", "orphans", "orphan", "slow reply at EVAL in acquire"},
		{"setnx-then-pexpire", "liveness", "no-ttl-key", "client crash at SET in acquire"},
		{"redlock-quorum-of-reachable", "exclusion", "broken", "cancelled context at SET in acquire"},
		{"redislock", "orphans", "orphan", "slow reply at EVAL in acquire"},
	} {
		f := explored(t, Exploration{Lock: c.lock, Runs: 300})
		if _, ok := f.has(c.check, c.kind, c.cause); !ok {
			t.Errorf("%s: not found: %s after %s in\n%s", c.lock, c.kind, c.cause, titles(f))
		}
	}
}

// The most important plans run whatever they cost, and others as far as the cost limit allows.
func TestCostBoundsTheSearch(t *testing.T) {
	for _, c := range []struct{ events, least, most int }{{1, sureRuns, sureRuns}, {70_000, sureRuns + 1, 299}, {1e9, 300, 300}} {
		f := explored(t, Exploration{Lock: "basic", Runs: 300, Cost: c.events})
		if f.Played < c.least || f.Played > c.most || f.Played+f.Left < 800 {
			t.Errorf("%d events: %d runs, %d left out", c.events, f.Played, f.Left)
		}
	}
}
