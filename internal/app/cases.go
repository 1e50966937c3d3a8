package app

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/text"
)

// cases returns the search as the cases of a report: the search itself, and then its findings.
func (s *search) cases() []judge.Case {
	s.noteUnreported()
	s.adoptAcceptedKinds()
	s.coverage.Locks, s.coverage.OtherKeys = s.keys.describe(&s.profile)
	whole := judge.Case{
		Index: max(s.Shard-1, 0), Scenario: judge.SearchName, Lock: s.Name, World: string(cluster.Sim), Seed: s.Seed,
		Searched: s.runs, Omitted: s.omitted, Coverage: &s.coverage, Repeat: s.Replay(nil),
	}
	if n := s.figures[figureUndone]; n > 0 {
		whole.Omitted = append(whole.Omitted, text.Count(int(n), "run")+" in which a fault kept a worker from doing work that the check demands. "+
			"Check that the data is never wrong, not that all work is done")
	}
	run := judge.Run{World: whole.World, Topology: topologyName(s.Deployment.Topology), Seed: s.Seed, Expected: map[string]string{}, Checks: []checker.Result{s.assumptions()}}
	if s.problem != nil {
		run, whole.Repeat = *s.problem, s.problem.Repeat
		run.Checks = []checker.Result{{Name: checks.Assumptions, Verdict: checker.Unknown, Applies: true, Reason: run.Checks[0].Reason}}
	}
	run.Scenario, run.Lock, run.Repeat = whole.Scenario, whole.Lock, whole.Repeat
	switch {
	case !s.abandoned || s.problem != nil:
		whole.Run = new(judge.Conclude(run))
	case s.ctx.Err() != nil:
		whole.Reason = "it was interrupted"
	default:
		whole.Reason = fmt.Sprintf("the budget was spent after %s; allow more time, or set no budget", text.Count(s.runs, "run"))
	}
	cases := []judge.Case{whole}
	for i, f := range s.findings {
		c := judge.Case{Index: whole.Index, Part: i + 1, Scenario: f.Run.Scenario, Lock: s.Name, World: whole.World, Seed: s.Seed, Repeat: f.Run.Repeat, Run: &f.Run}
		for _, step := range f.Violation().Schedule { // where annotations appear
			if step.Line != "" && (step.Culprit || c.File == "") {
				c.File, _, _ = strings.Cut(step.Line, ":")
			}
		}
		cases = append(cases, c)
	}
	return cases
}

// noteUnreported leaves the findings that are not reported in the coverage. If they were taken for
// repetitions of a finding that a baseline accepts, the pass says so.
func (s *search) noteUnreported() {
	s.coverage.Unreported = slices.DeleteFunc(s.coverage.Unreported, func(o judge.Finding) bool {
		return slices.ContainsFunc(s.findings, func(f *Finding) bool { return identity(f.Run) == o })
	})
	if slices.ContainsFunc(s.findings, s.fails) {
		return
	}
	for _, o := range s.coverage.Unreported {
		if !s.has(o.Kind) && s.covers(o.Kind) {
			s.omit("whether a second bug hides behind the known one: other runs break the invariant too, without showing a cause")
		}
	}
}

// Report returns the report of a search's cases, not yet evaluated.
func (s Search) Report(cases []judge.Case) judge.Report {
	r := judge.Report{
		Suite: judge.Suite{Name: judge.ApplicationSuite, Runs: max(s.Shards, 1)}, Shards: judge.Shards{Of: max(s.Shards, 1), Have: []int{max(s.Shard, 1)}},
		FailOn: checks.Bug, Mode: judge.ModeAuto, Cases: cases,
	}
	if s.Fenced {
		r.FailOn = checks.Limit
	}
	return r
}
