package gotest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
)

// searchSubtest is the name of the subtest of a suite's fault search.
const searchSubtest = "search"

// caseID identifies a case in a report.
type caseID struct{ index, part int }

func idOf(c judge.Case) caseID { return caseID{c.Index, c.Part} }

// origin is where a case came from.
type origin struct {
	gate.Origin
	// subtest is nil for a case that belongs to the test itself.
	subtest *subtest
}

// originOf returns the origin of the case that shows a defect.
func (s *session) originOf(d judge.Defect) origin { return s.origins[caseID{d.Index, d.Part}] }

// runGate runs those jobs of the gate whose subtests go test has selected.
func (s *session) runGate() {
	s.t.Helper()
	jobs, id, err := s.gate.Plan(s.t.Context())
	must(s.t, err)
	savedSubtests := map[string]*subtest{}
	if slices.ContainsFunc(jobs, func(j gate.Job) bool { return j.Search && !j.IsMargin() }) {
		savedSubtests = s.loadSavedPlans()
	}
	if jobs = s.selectJobs(jobs); len(jobs) == 0 {
		return
	}
	s.gate.Explained = func(c judge.Case, from gate.Origin) {
		sub := savedSubtests[from.Plan.Path]
		if sub != nil && len(c.Omitted) > 0 {
			sub.stale = c.Omitted[0]
		}
		if c.Margin != nil {
			sub = s.origins[caseID{index: c.Index}].subtest
		}
		s.origins[idOf(c)] = origin{from, sub}
	}
	s.report = *s.gate.Play(s.t.Context(), jobs, id)
	s.selectFindings()
	s.nameMargins()
}

// selectJobs starts a subtest for each scenario and for each search, and returns the jobs that are to run.
func (s *session) selectJobs(jobs []gate.Job) (selected []gate.Job) {
	scenarios := map[string]*subtest{}
	for _, j := range jobs {
		var sub *subtest
		isSelected := false
		switch {
		case j.IsMargin():
			sub = s.startSubtest(s.t, withinSubtest)
			isSelected = sub != nil
		case j.Search:
			sub, isSelected = s.selectSearch()
		default:
			if _, isStarted := scenarios[j.Name]; !isStarted {
				scenarios[j.Name] = s.startSubtest(s.t, j.Name)
			}
			sub = scenarios[j.Name]
			isSelected = sub != nil
		}
		if isSelected {
			selected = append(selected, j)
			s.origins[caseID{index: j.Index}] = origin{gate.Origin{Job: j.Job}, sub}
		}
	}
	return selected
}

// selectSearch returns the subtest of the fault search, and reports whether its job is to run. The job also runs the
// saved plans. The search of [Explore] is the test itself, and has no subtest.
func (s *session) selectSearch() (sub *subtest, isSelected bool) {
	searches := false
	if s.gate.Suite.Size.IsExploration() {
		_, isReplay := s.selectedPlans()
		searches = !isReplay && s.Within == ""
	} else {
		sub = s.startSubtest(s.t, searchSubtest)
		searches = sub != nil
	}
	s.gate.Saved.Only = !searches
	return sub, searches || len(s.gate.Saved.First) > 0
}

// selectFindings starts a subtest for each finding of the search, and removes those that go test excludes.
func (s *session) selectFindings() {
	var selected []judge.Case
	search, found, excluded := -1, 0, 0
	for _, c := range s.report.Cases {
		from := s.origins[idOf(c)]
		if c.Scenario == judge.SearchName && c.Part == 0 {
			search = len(selected)
		}
		if from.Finding != "" {
			found++
			if from.subtest = s.startFindingSubtest(c.Index, from.Finding); from.subtest == nil {
				excluded++
				continue
			}
			s.origins[idOf(c)] = from
		}
		selected = append(selected, c)
	}
	if excluded > 0 {
		const format = "%d of the search's %d findings are not reported, because -run excludes their subtests"
		selected[search].Omitted = append(selected[search].Omitted, fmt.Sprintf(format, excluded, found))
	}
	s.report.Cases = selected
}

// startFindingSubtest starts the subtest of a finding below the subtest of its search, if that has one.
func (s *session) startFindingSubtest(searchIndex int, finding string) *subtest {
	t := s.t
	if search := s.origins[caseID{index: searchIndex}].subtest; search != nil {
		t, search.parent = search.t, true
	}
	return s.startSubtest(t, strings.ReplaceAll(finding, " ", "-"))
}

// useGoTestReplays replaces the replay command of each case by one that runs its subtest.
func (s *session) useGoTestReplays() {
	for i := range s.report.Cases {
		c, name := &s.report.Cases[i], s.t.Name()
		if sub := s.origins[idOf(*c)].subtest; sub != nil {
			name = sub.t.Name()
		}
		setReplay(c, name)
	}
}

// setReplay makes the replay command of a case run a test.
func setReplay(c *judge.Case, test string) {
	c.Repeat = replayCommand(test, c.Seed)
	if c.Run != nil {
		c.Run.Repeat = c.Repeat
	}
}
