package serve

import (
	"net/http"
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/reports"
)

// side is one of two runs.
type side struct {
	row
	Text string
}

// difference is one check in both runs.
type difference struct {
	Check, A, B string
	Differs     bool
}

type comparison struct {
	A, B  side
	Rows  []difference
	Equal bool // the histories are byte-identical
}

func (s *server) compare(w http.ResponseWriter, r *http.Request) {
	var ids []string
	for _, id := range r.URL.Query()["run"] {
		if _, ok := s.runs.find(id); ok {
			ids = append(ids, id)
		}
	}
	if len(ids) != 2 {
		s.fail(w, http.StatusBadRequest, "A comparison needs two runs", "Go back, and select exactly two runs in the table.")
		return
	}
	var c comparison
	for i, to := range []*side{&c.A, &c.B} {
		if err := s.cache.exclusively(r.Context(), func() error { *to = s.side(ids[i]); return nil }); err != nil {
			return // the request was canceled
		}
	}
	c.Equal = c.A.Run.HistorySHA256 != "" && c.A.Run.HistorySHA256 == c.B.Run.HistorySHA256
	answers := [2]map[string]string{}
	var order []string
	for i, run := range []judge.Run{c.A.Run, c.B.Run} {
		answers[i] = map[string]string{}
		for _, check := range run.Checks {
			if answers[0][check.Name] == "" && answers[i][check.Name] == "" {
				order = append(order, check.Name)
			}
			word := string(check.Verdict)
			if check.Kind != "" {
				word = check.Kind
			}
			if !check.Applies {
				word = "n/a"
			}
			answers[i][check.Name] = word
		}
	}
	for _, name := range order {
		a, b := answers[0][name], answers[1][name]
		c.Rows = append(c.Rows, difference{Check: name, A: a, B: b, Differs: a != b})
	}
	s.render(w, http.StatusOK, "compare", c)
}

// side reads one run and renders its text report.
func (s *server) side(id string) side {
	e, _ := s.runs.find(id)
	out := side{row: rowOf(e)}
	run, h, err := s.read(id)
	if err != nil {
		out.Text = err.Error()
		return out
	}
	var text strings.Builder
	if err := reports.Text(&text, run, h, reports.TextOptions{}); err != nil {
		out.Text = err.Error()
		return out
	}
	out.Text = text.String()
	return out
}
