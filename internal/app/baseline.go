package app

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// A baseline may be older than the rules that name a finding, and must keep accepting it.

// identity returns the baseline entry of a failing run.
func identity(run judge.Run) judge.Finding {
	return judge.Finding{Lock: run.Lock, Scenario: run.Scenario, Check: judge.InvariantCheck, Kind: run.Checks[0].Kind}
}

// formerKinds returns the kinds that earlier releases may have given to a finding.
func (s *search) formerKinds(f *Finding) []string {
	switch f.Violation().Kind {
	case "deadlock":
		return []string{"work-outlasts-lease", "race"}
	case "foreign-extension", "lease-revived":
		return []string{"paused-holder", "marker-expired"}
	case "renewal-stops":
		return []string{"marker-expired", "delayed-holder"}
	case "interrupted":
		return []string{"write-without-lock"}
	case "race":
		if s.keys.hasExpiringKeys() {
			return []string{"work-outlasts-lease"}
		}
	}
	return nil
}

// acceptedKind returns the kind under which the baseline has a finding, or "". An entry that
// another finding has for itself does not count.
func (s *search) acceptedKind(f *Finding) string {
	if s.Accepted == nil {
		return ""
	}
	entry := identity(f.Run)
	if s.Accepted(entry) {
		return entry.Kind
	}
	for _, entry.Kind = range s.formerKinds(f) {
		if f.Run.Checks[0].Reason != "" && s.Accepted(entry) && !s.has(entry.Kind) {
			return entry.Kind
		}
	}
	return ""
}

// adoptAcceptedKinds gives the findings the kinds that they have in the baseline. Their titles stay.
func (s *search) adoptAcceptedKinds() {
	for _, f := range s.findings {
		if kind := s.acceptedKind(f); kind != "" {
			f.Run.Checks[0].Kind, f.Run.Checks[0].Violations[0].Kind = kind, kind
		}
	}
}

// postpone puts off a new finding in whose run the invariant holds. It may be the harmless
// beginning of a bug that the baseline has under another fault.
func (s *search) postpone(f *Finding) (postponed bool) {
	kind := f.Violation().Kind
	isSymptom := slices.Contains([]string{"foreign-release", "foreign-extension", "renewal-stops", "deadlock"}, kind)
	if s.Accepted == nil || s.resumed || !isSymptom || f.Run.Checks[0].Reason != "" || s.acceptedKind(f) != "" {
		return false
	}
	if !slices.ContainsFunc(s.postponed, func(o *Finding) bool { return o.Violation().Kind == kind }) {
		s.postponed = append(s.postponed, f)
	}
	return true
}

// resume considers the findings that were put off, unless a known one has turned out to be the same bug.
func (s *search) resume() error {
	s.resumed = true
	for _, f := range s.postponed {
		if slices.ContainsFunc(s.findings, func(o *Finding) bool { return o.Violation().Title == f.Violation().Title }) {
			continue
		}
		if err := s.consider(f.Run, f.Plan); err != nil {
			return err
		}
	}
	return nil
}
