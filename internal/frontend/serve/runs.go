package serve

import (
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/reports"
)

// maxRows is how many runs the table shows. Filters reach the others.
const maxRows = 500

// row is a run in the table.
type row struct {
	entry
	Class, Standing, When string
}

// filter restricts the table by one field.
type filter struct {
	Name, Value string
	Words       []string
}

type listing struct {
	// Result is set if only its runs are listed. Gone counts those that are no longer stored.
	Result    *result
	Gone      int
	Filters   []filter
	Rows      []row
	Found     int
	Scenarios []string
	Matrix    []line
}

type line struct {
	Lock string
	// Cells has the newest run in each scenario.
	Cells []row
}

func (s *server) list(w http.ResponseWriter, r *http.Request) {
	var l listing
	var all []entry
	if id := r.URL.Query().Get("result"); id == "" {
		all = s.runs.all()
	} else if result, ok := s.runs.result(id); ok {
		all = s.runs.runsOf(result)
		l.Result, l.Gone = &result, len(result.Runs)-len(all)
	} else {
		s.notFound(w, r)
		return
	}
	fields := []struct {
		name string
		of   func(entry) string
	}{
		{"scenario", func(e entry) string { return e.Run.Scenario }},
		{"lock", func(e entry) string { return e.Run.Lock }},
		{"verdict", func(e entry) string { return string(e.Run.Verdict) }},
		{"world", func(e entry) string { return e.Run.World }},
	}
	shown := all
	for _, f := range fields {
		words := map[string]bool{}
		for _, e := range all {
			words[f.of(e)] = true
		}
		delete(words, "")
		want := r.URL.Query().Get(f.name)
		l.Filters = append(l.Filters, filter{Name: f.name, Value: want, Words: sorted(words)})
		if want != "" {
			shown = slices.DeleteFunc(slices.Clone(shown), func(e entry) bool { return f.of(e) != want })
		}
	}
	l.setRows(shown)
	l.newest(shown)
	s.render(w, http.StatusOK, "runs", l)
}

func (l *listing) setRows(runs []entry) {
	l.Found = len(runs)
	for _, e := range runs[:min(len(runs), maxRows)] {
		l.Rows = append(l.Rows, rowOf(e))
	}
}

func sorted(set map[string]bool) []string { return slices.Sorted(maps.Keys(set)) }

func rowOf(e entry) row {
	r := row{entry: e, Class: classOf(e), When: e.At.UTC().Format(time.DateTime)}
	if !e.Died {
		r.Standing = reports.Expectation(e.Run)
	}
	return r
}

// IsUnexpected reports whether the run's scenario has expected another result.
func (r row) IsUnexpected() bool { return r.Standing != "" && r.Standing != judge.AsExpected.String() }

// classOf returns the CSS class of a run. Only a bug and an unexpected violation are red.
func classOf(e entry) string {
	switch {
	case e.Died:
		return "error"
	case e.Run.Verdict != checker.Violation:
		return string(e.Run.Verdict)
	case e.Heading.Severity == checks.Bug || reports.Expectation(e.Run) == judge.Surprise.String():
		return "violation"
	}
	return "known"
}

// newest fills the matrix from runs, which must be sorted newest first.
func (l *listing) newest(runs []entry) {
	scenarios, locks := map[string]bool{}, map[string]bool{}
	cells := map[[2]string]row{}
	for _, e := range runs {
		at := [2]string{e.Run.Lock, e.Run.Scenario}
		if _, ok := cells[at]; ok || e.Run.Lock == "" {
			continue
		}
		cells[at] = rowOf(e)
		scenarios[e.Run.Scenario], locks[e.Run.Lock] = true, true
	}
	l.Scenarios = sorted(scenarios)
	for _, lock := range sorted(locks) {
		row := line{Lock: lock}
		for _, sc := range l.Scenarios {
			row.Cells = append(row.Cells, cells[[2]string{lock, sc}])
		}
		l.Matrix = append(l.Matrix, row)
	}
}
