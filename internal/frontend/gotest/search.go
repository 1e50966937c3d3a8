package gotest

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/campaign/explore"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/pipeline/auto"
)

// runSuiteSearch runs the bounded fault search of a suite as the subtest "search".
func (s *session) runSuiteSearch() {
	s.t.Helper()
	sub := s.startSubtest(s.t, "search")
	if sub == nil {
		return
	}
	e := s.exploration()
	e.Cost = auto.SearchCost(s.lock)
	if s.Suite == auto.Name {
		e.PerClass, e.Drawn = 1, auto.DrawnRuns
	} else { // a fixed suite keeps its plans, because baselines name them
		e.Runs = auto.SearchRuns
	}
	if testing.Short() {
		e.Runs = auto.ShortSearchRuns
	}
	s.search(e, sub, auto.Omitted(s.lock))
}

func (s *session) runFullSearch() {
	s.t.Helper()
	e := s.exploration()
	e.Params, e.PerClass, e.Drawn = true, explore.DefaultPerClass, explore.DefaultDrawn
	if s.Exhaustive {
		e.PerClass = 0
	}
	s.search(e, nil, nil)
}

// exploration returns what all explorations of the probed lock have in common.
func (s *session) exploration() explore.Exploration {
	return explore.Exploration{
		Kit: kitOf(s.lock), Child: s.runner.Child, Workers: s.runner.Crew, Shrink: cmp.Or(s.report.FailOn, checks.Limit),
		Lock: s.lock.Name, Seed: s.seeds[0], TTL: s.TTL, Traits: s.job.Traits, Server: s.ServerPath,
	}
}

// search runs an exploration, and adds a subtest of parent for each group that it finds.
func (s *session) search(e explore.Exploration, parent *subtest, omitted []string) {
	s.t.Helper()
	found, err := e.Run(s.t.Context())
	cases := e.Cases(found, err)
	cases[0].Omitted = append(omitted, cases[0].Omitted...)
	s.add(origin{subtest: parent}, cases[0])
	t := s.t
	if parent != nil {
		t, parent.parent = parent.t, true
	}
	search, excluded := len(s.report.Cases)-1, 0
	for _, c := range cases[1:] {
		g, j, err := found.Replay(c)
		must(s.t, err)
		if sub := s.startSubtest(t, strings.ReplaceAll(g.Kind+" after "+g.Cause, " ", "-")); sub != nil {
			s.add(origin{subtest: sub, job: j, found: found}, c)
		} else {
			excluded++
		}
	}
	if c := &s.report.Cases[search]; excluded > 0 {
		c.Omitted = append(c.Omitted, fmt.Sprintf("%d of the search's %d findings are not reported, because -run excludes their subtests", excluded, len(cases)-1))
	}
}
