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

func TestWithoutAnInvariantAHarmlessLapseIsASuspicion(t *testing.T) {
	pairs := loadPairs(t)
	for _, c := range []struct {
		name, pair string
		isBroken   bool
		cause      causes.ID
	}{
		{"a renewal stops, and the write is repeated", "channel_billing", true, causes.RenewalStops},
		{"a renewal stops, and the write protects itself", "channel_billing", false, causes.RenewalStops},
		{"a late release follows a design limit", "page_fetch", false, causes.ForeignRelease},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := pairs[slices.IndexFunc(pairs, func(p incidents.Pair) bool { return p.Name == c.pair })]
			command, want := p.Fixed, judge.ExitExpected
			if c.isBroken {
				command, want = p.Broken, judge.ExitViolation
			}
			r := searchWithoutInvariant(t, p, command, "").report
			hasCause := func(d judge.Defect) bool { return d.Violation.Cause == string(c.cause) }
			all := slices.Concat(r.Defects, r.Suspicions)
			if r.ExitCode != want || !slices.ContainsFunc(all, hasCause) {
				t.Errorf("got the exit code %d and %v, want %d and %s", r.ExitCode, all, want, c.cause)
			}
		})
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
