package explore

import (
	"slices"

	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/reports"
)

// Finding is what a baseline knows the group by: its check, its kind and, in place of
// a scenario, its cause. A lock that panics or hangs does so at one place in its code,
// whatever made it.
func (f *Findings) Finding(g Group) reports.Finding {
	cause := g.Cause
	if at := place(g.Stack); g.Check == verdict.Conduct && at != "" {
		cause = at
	}
	return reports.Finding{Lock: f.Lock, Scenario: judge.SearchPrefix + cause, Check: g.Check, Kind: g.Kind}
}

// accept moves the groups that a baseline lists out of those that count. What no lock
// can help needs no acceptance.
func (f *Findings) accept(known []reports.Finding) {
	var rest []Group
	for _, g := range f.Groups {
		if !g.Excused && reports.Has(known, f.Finding(g)) {
			f.Accepted = append(f.Accepted, g)
		} else {
			rest = append(rest, g)
		}
	}
	f.Groups = append([]Group{}, rest...)
}

// New are the findings that a baseline has to list for a search like this one to pass.
func (f *Findings) New() []reports.Finding {
	var out []reports.Finding
	for _, g := range f.Groups {
		if known := f.Finding(g); !g.Excused && !reports.Has(out, known) {
			out = append(out, known)
		}
	}
	slices.SortStableFunc(out, reports.CompareFindings)
	return out
}
