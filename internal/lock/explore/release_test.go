package explore

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
)

func TestLateReleaseIsPlannedForAReusedToken(t *testing.T) {
	for lock, reuses := range map[string]bool{"basic": true, "redlock": true, "reference": false} {
		planned := false
		f := explored(t, Exploration{Lock: lock, keep: func(p plan) bool {
			late := strings.Contains(p.describe(), "next hold")
			planned = planned || late
			return late
		}})
		stale := slices.ContainsFunc(f.Groups, func(g Group) bool { return g.Kind == checker.StaleRelease || g.Kind == checker.Broken })
		if planned != reuses || stale != reuses {
			t.Errorf("%s: planned %v, found %v; want %v", lock, planned, stale, reuses)
		}
	}
}
