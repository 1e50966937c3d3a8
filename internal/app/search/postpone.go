package search

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// One bug shows under many faults. Its report must not depend on which of them the search happens to try first, so
// a finding waits while a later run may show the same bug better.

// postpone reports whether a finding must wait for [state.resume].
func (s *state) postpone(f *finding.Finding) (postponed bool) {
	if s.isFinishing || !(s.mayBeClearer(f) || s.mayBeInBaseline(f)) {
		return false
	}
	if !slices.ContainsFunc(s.postponed, func(other *finding.Finding) bool { return other.Cause() == f.Cause() }) {
		s.postponed = append(s.postponed, f)
	}
	return true
}

// mayBeClearer reports whether a finding may be a race that a mild delay will show with its cause.
func (s *state) mayBeClearer(f *finding.Finding) bool {
	return s.isEarly && causes.Lookup(f.Cause()).IsVague && f.Plan.Last().For != trace.BriefPause
}

// mayBeInBaseline reports whether the baseline lacks a finding, but may have its bug under another fault. A finding
// whose run keeps the invariant may also be an early symptom of a bug of another kind.
func (s *state) mayBeInBaseline(f *finding.Finding) bool {
	if s.Accepted == nil || s.acceptedKind(f) != "" {
		return false
	}
	if isHarmlessSymptom := causes.Lookup(f.Kind()).IsSymptom && f.Message() == ""; isHarmlessSymptom {
		return true
	}
	// Under another fault, the same cause may also have another kind.
	kinds := append(s.formerKinds(f), f.Kind(), f.Cause(), causes.Race, causes.Interrupted)
	for _, scenario := range plan.Scenarios() {
		entry := f.Entry()
		entry.Scenario = judge.SearchPrefix + scenario
		for _, kind := range kinds {
			if entry.Kind = string(kind); s.Accepted(entry) {
				return !f.Plan.IsCalm()
			}
		}
	}
	return false
}

// resume considers the findings that were put off, unless a known finding has turned out to be the same bug.
func (s *state) resume() error {
	postponed := s.postponed
	s.postponed = nil
	for _, f := range postponed {
		isSameBug := func(known *finding.Finding) bool { return known.Violation().Title == f.Violation().Title }
		if s.isOver() || slices.ContainsFunc(s.findings, isSameBug) {
			continue
		}
		if err := s.report(f); err != nil {
			return err
		}
	}
	if s.isOver() {
		return errStop
	}
	return nil
}
