//go:build !small

package judge_test

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
)

// bugsOf returns the kinds of the violations that are bugs.
func bugsOf(run judge.Run) (kinds []string) {
	for _, r := range run.Checks {
		for _, v := range r.Violations {
			if v.Severity == checks.Bug {
				kinds = append(kinds, v.Kind)
			}
		}
	}
	return kinds
}

// wantBug demands a bug of a kind, or no bug if the kind is empty.
func wantBug(t *testing.T, run judge.Run, kind string) {
	t.Helper()
	if got := bugsOf(run); kind == "" && len(got) > 0 || kind != "" && !slices.Contains(got, kind) {
		t.Errorf("%s has the bugs %q, want %q", run.Lock, got, kind)
	}
}

// The node loses the permit of c1. All holders work past their leases, and c4 comes when the lease of c1 has ended.
func TestFlushOfASemaphoreBesideLongWork(t *testing.T) {
	const workload = "clients: 4\nlength: 2ttl\nworkload: {kind: permits, hold: 1.8ttl, clients: {" +
		"c1: {rounds: 1}, c2: {rounds: 1, start: 0.2ttl}, c3: {rounds: 1, start: 0.6ttl}, " +
		"c4: {rounds: 1, start: 1.1ttl}}}\n"
	for lock, kind := range map[string]string{"semaphore": "", "one-permit-too-many": checker.Broken} {
		run, _ := simulate(t, lock, workload, inHold+"flush: {node: n1}}")
		if v := firstOf(t, run.Checks, checks.Exclusion); v.Exemption != "data-loss" {
			t.Errorf("%s: %s by %q: %s", lock, v.Severity, v.Exemption, v.Summary)
		}
		wantBug(t, run, kind)
	}
}
