//go:build linux && (integration || long)

package applications

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

// Both programs have a lock that stops renewing after an error, and only one has a write that protects itself.
func TestWithoutAnInvariantFencingMakesARenewalASuspicion(t *testing.T) {
	pairs := loadPairs(t)
	p := pairs[slices.IndexFunc(pairs, func(p incidents.Pair) bool { return p.Name == "channel_billing" })]
	isRenewal := func(d judge.Defect) bool { return d.Violation.Cause == string(causes.RenewalStops) }
	broken := searchWithoutInvariant(t, p, p.Broken, "").report
	if broken.ExitCode != judge.ExitViolation || !slices.ContainsFunc(broken.Defects, isRenewal) {
		t.Errorf("the broken program has the exit code %d, and the defects %v", broken.ExitCode, broken.Defects)
	}
	fixed := searchWithoutInvariant(t, p, p.Fixed, "").report
	if fixed.ExitCode != judge.ExitExpected || !slices.ContainsFunc(fixed.Suspicions, isRenewal) {
		t.Errorf("the fixed program has the exit code %d, and the suspicions %v", fixed.ExitCode, fixed.Suspicions)
	}
}

// searchWithoutInvariant makes a quick search, or runs a plan if there is one.
func searchWithoutInvariant(t *testing.T, p incidents.Pair, command []string, plan string) result {
	s := newSearch(t, p, command, plan)
	s.Check, s.Once, s.Fenced = "", "", false
	s.Quick, s.First = true, true
	executor := newRunner(t, p, &s, copies.Config{})
	return run(t, s, executor)
}
