package search

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/finding"
)

// A baseline may be older than the rule that names a finding, and must keep accepting the finding.

// formerKinds returns the kinds that earlier releases may have given to a finding.
func (s *state) formerKinds(f *finding.Finding) []causes.ID {
	if f.Message() == "" { // earlier releases reported only broken invariants
		return nil
	}
	return slices.Concat(f.Refuted, causes.Lookup(f.Kind()).FormerKinds, s.kindsOfUnrelatedKeys(f))
}

// kindsOfUnrelatedKeys returns the kind that earlier releases gave to a race in a program with expiring keys, which
// they mistook for leases.
func (s *state) kindsOfUnrelatedKeys(f *finding.Finding) []causes.ID {
	if f.Kind() == causes.Race && s.learner.HasExpiringKeys() {
		return []causes.ID{causes.WorkOutlastsLease}
	}
	return nil
}

// isAcceptedByKind reports whether the baseline accepts a finding with an entry that names no cause. Such an entry
// stands for all causes of its kind.
func (s *state) isAcceptedByKind(f *finding.Finding) bool {
	entry := f.Entry()
	entry.Kind, entry.Cause = string(s.acceptedKind(f)), ""
	return entry.Kind != "" && s.Accepted(entry)
}

// acceptedKind returns the kind under which the baseline accepts a finding, or "". A former kind does not
// count if another finding of this search has that kind.
func (s *state) acceptedKind(f *finding.Finding) causes.ID {
	if s.Accepted == nil {
		return ""
	}
	entry := f.Entry()
	if s.Accepted(entry) {
		return f.Kind()
	}
	for _, kind := range s.formerKinds(f) {
		entry.Kind = string(kind)
		isTaken := slices.ContainsFunc(s.findings, func(other *finding.Finding) bool { return other.Kind() == kind })
		if s.Accepted(entry) && !isTaken {
			return kind
		}
	}
	return ""
}

// adoptAcceptedKinds gives the findings the kinds that they have in the baseline.
func (s *state) adoptAcceptedKinds() {
	for _, f := range s.findings {
		if kind := s.acceptedKind(f); kind != "" {
			f.SetKind(kind)
		}
	}
}
