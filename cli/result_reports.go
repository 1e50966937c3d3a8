package cli

import (
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
)

// maxOwnReports is how many reports of its runs a result links to.
const maxOwnReports = 200

// ownReport returns a run whose Report is a copy in the result, or is empty. A later command can replace the run.
func (r *newResult) ownReport(run judge.Run) (_ judge.Run, err error) {
	if run.Report == "" || len(r.Reports) == maxOwnReports {
		run.Report = ""
		return run, nil
	}
	name := fmt.Sprintf("run-%d.html", len(r.Reports)+1)
	r.Reports = append(r.Reports, name)
	run.Report, err = r.write(name, copyOf(run.Report))
	return run, err
}

// ownReports is like [newResult.ownReport] for several runs.
func (r *newResult) ownReports(runs []judge.Run) (own []judge.Run, err error) {
	own = make([]judge.Run, len(runs))
	for i := 0; i < len(runs) && err == nil; i++ {
		own[i], err = r.ownReport(runs[i])
	}
	return own, err
}

// withOwnReports is like [newResult.ownReport] for the runs of a report.
func (r *newResult) withOwnReports(report *judge.Report) (*judge.Report, error) {
	own := *report
	own.Cases = slices.Clone(report.Cases)
	for i, c := range own.Cases {
		if c.Run == nil {
			continue
		}
		run, err := r.ownReport(*c.Run)
		if err != nil {
			return nil, err
		}
		own.Cases[i].Run = &run
	}
	return &own, nil
}

func copyOf(path string) func(io.Writer) error {
	return func(w io.Writer) error {
		content, err := os.ReadFile(path)
		if err == nil {
			_, err = w.Write(content)
		}
		return err
	}
}
