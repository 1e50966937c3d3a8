//go:build integration

package adapters_test

import (
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// TestTrialsWithATopology includes the warm-up.
func TestTrialsWithATopology(t *testing.T) {
	needVirtualServers(t)
	files := []string{failoverFile("redis-py-sentinel")}
	if needs.Long() {
		files, _ = filepath.Glob(failoverFile("*")) // the pattern is well formed
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if wrong := runTrial(t, file); wrong != "" {
				t.Error(wrong)
			}
		})
	}
}

// TestClientFollowsRedirects: an adapter reaches the addresses that servers announce.
func TestClientFollowsRedirects(t *testing.T) {
	needVirtualServers(t)
	r, _ := runIn(t, "sim", scenario(t, "cluster-slot-migration"), load(t, failoverFile("redis-py-cluster")))
	if r.Verdict != checker.Pass { // the scenario's coverage requires redirects
		t.Errorf("got %s %q, want a pass", r.Verdict, violations(r))
	}
}
