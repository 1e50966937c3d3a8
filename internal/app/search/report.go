package search

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/text"
)

// Report returns the report of a search's cases, not yet evaluated.
func (s Search) Report(cases []judge.Case) judge.Report {
	shards := max(s.Shards, 1)
	r := judge.Report{
		Suite:  judge.Suite{Name: judge.ApplicationSuite, Runs: shards},
		Shards: judge.Shards{Of: shards, Have: []int{max(s.Shard, 1)}},
		FailOn: checks.Bug, Mode: judge.ModeAuto, Cases: cases,
	}
	if s.Fenced {
		r.FailOn = checks.Limit
	}
	return r
}

// cases returns the cases of a report: the search itself, and then each finding.
func (s *state) cases() []judge.Case {
	s.noteUnreported()
	s.adoptAcceptedKinds()
	s.nameFindings()
	whole := s.searchCase()
	cases := []judge.Case{whole}
	for i, f := range s.findings {
		cases = append(cases, judge.Case{
			Index: whole.Index, Part: i + 1, Scenario: f.Run.Scenario, Lock: s.Name, World: whole.World, Seed: s.Seed,
			Repeat: f.Run.Repeat, Run: &f.Run, File: annotatedFile(f),
		})
	}
	return cases
}

// nameFindings names each finding after its kind, and adds the cause if that name is taken.
func (s *state) nameFindings() {
	isTaken := map[causes.ID]bool{}
	for _, f := range s.findings {
		f.Name = string(f.Kind())
		if isTaken[f.Kind()] {
			f.Name += "-" + string(f.Cause())
		}
		isTaken[f.Kind()] = true
	}
}

// searchCase returns the case that has the search's coverage, and the reason if it has no verdict.
func (s *state) searchCase() judge.Case {
	s.coverage.Takeovers = s.takeovers.made
	s.coverage.Locks, s.coverage.OtherKeys = s.learner.DescribeKeys()
	if n := s.figures[finding.FigureUndone]; n > 0 {
		s.omit(WorkUndone, text.Count(int(n), "run"))
	}
	c := judge.Case{
		Index: max(s.Shard-1, 0), Scenario: judge.SearchName, Lock: s.Name, World: string(cluster.Sim), Seed: s.Seed,
		Searched: s.runs, Coverage: &s.coverage, Repeat: s.Replay(nil),
	}
	for _, omitted := range s.omitted {
		c.Omitted = append(c.Omitted, omitted.text)
		if !slices.Contains(s.coverage.Omitted, omitted.code) {
			s.coverage.Omitted = append(s.coverage.Omitted, omitted.code)
		}
	}
	unknown := s.whyUnknown()
	s.coverage.Unknown = unknown.code
	run := s.newRun(judge.SearchName)
	run.Expected = map[string]string{}
	switch {
	case s.problem != nil:
		run, c.Repeat = *s.problem, s.problem.Repeat
	case s.abandoned:
		c.Reason = unknown.text
		return c
	}
	result := checker.Result{Name: checks.Assumptions, Verdict: checker.Pass, Applies: true}
	if unknown.isSet() {
		result.Verdict, result.Reason = checker.Unknown, unknown.text
	}
	run.Checks = []checker.Result{result}
	run.Scenario, run.Repeat = c.Scenario, c.Repeat
	c.Run = new(judge.Conclude(run))
	return c
}

// annotatedFile returns the source file at which CI shows a finding: the file of the marked step,
// or else of the first step that has a line.
func annotatedFile(f *finding.Finding) (file string) {
	for _, step := range f.Violation().Schedule {
		if step.Line != "" && (step.Culprit || file == "") {
			file, _, _ = strings.Cut(step.Line, ":")
		}
	}
	return file
}

// noteUnreported removes the reported findings from the coverage's list of unreported findings. If a
// remaining finding was dropped as a probable duplicate of an accepted finding, the report of a pass
// mentions that a second bug may be hidden.
func (s *state) noteUnreported() {
	s.coverage.Unreported = slices.DeleteFunc(s.coverage.Unreported, func(entry judge.Finding) bool {
		return slices.ContainsFunc(s.findings, func(f *finding.Finding) bool { return f.Entry() == entry })
	})
	if s.hasFailed() {
		return
	}
	for _, entry := range s.coverage.Unreported {
		if !s.has(causes.ID(entry.Cause)) && s.covers(entry) {
			s.omit(BehindKnownBug)
		}
	}
}
