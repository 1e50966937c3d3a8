//go:build linux && long

package applications

import (
	"flag"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

var onlyWitness = flag.Bool("witness", false,
	"give each program of TestWithoutInvariants its runs without faults and its witness, in place of a quick search")

// TestWithoutInvariants measures what a search shows without --check, --once and --fail-on. With -v it prints how many
// bugs it finds, and how many twins pass. It fails for a twin that fails.
func TestWithoutInvariants(t *testing.T) {
	t.Run("bugs", func(t *testing.T) {
		bugs := newRunCounts(t, "bugs found")
		eachPair(t, func(t *testing.T, p incidents.Pair) {
			switch r := searchWithoutInvariant(t, p, p.Broken, planOf(p), ""); {
			case r.report.ExitCode == judge.ExitViolation:
				t.Logf("found: %s", r.report.Defects[0].Violation.Cause)
				bugs.add(r)
			default:
				bugs.miss(p.Name)
			}
		})
	})
	t.Run("twins", func(t *testing.T) {
		twins := newRunCounts(t, "twins that do not fail")
		eachPair(t, func(t *testing.T, p incidents.Pair) {
			switch r := searchWithoutInvariant(t, p, p.Fixed, planOf(p), ""); {
			case r.report.ExitCode == judge.ExitViolation:
				twins.miss(p.Name + " (accused)")
				t.Errorf("ACCUSED: %s: %s", r.report.Defects[0].Title, r.report.Defects[0].Message)
			default:
				twins.add(r)
			}
		})
	})
}

// planOf returns the one plan that a program gets, or "" for a search.
func planOf(p incidents.Pair) string {
	if *onlyWitness {
		return p.Answer.Plan
	}
	return ""
}
