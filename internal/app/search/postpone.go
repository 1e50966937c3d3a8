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
	return !f.Plan.IsCalm() && slices.ContainsFunc(plan.Scenarios(), func(name string) bool { return s.lists(f, name) })
}

// lists reports whether the baseline may have a finding's bug under a fault, where its kind may be another one.
func (s *state) lists(f *finding.Finding, scenario string) bool {
	kinds := append(s.formerKinds(f), f.Kind(), f.Cause(), causes.Race, causes.Interrupted)
	return slices.ContainsFunc(kinds, func(kind causes.ID) bool {
		entry := f.Entry()
		entry.Scenario, entry.Kind = judge.SearchPrefix+scenario, string(kind)
		return s.Accepted(entry)
	})
}

// searchOtherShards looks for the postponed findings under the faults that the baseline names, because those plans
// may belong to other shards. A shard then accepts what the whole search accepts.
func (s *state) searchOtherShards(all []plan.Plan) error {
	if s.Shards <= 1 || s.Accepted == nil {
		return nil
	}
	for _, f := range slices.Clone(s.postponed) {
		for _, p := range filter(all, func(p plan.Plan) bool { return s.lists(f, p.Scenario()) }) {
			if s.has(f.Cause()) || s.outOfTime() {
				break
			}
			o, err := s.runExperiment(Job{Plan: p})
			if err == nil && o.cause() == f.Cause() {
				err = s.consider(o)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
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
