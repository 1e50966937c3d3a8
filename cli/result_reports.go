package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
)

// maxOwnReports is how many reports of its runs a result links to.
const maxOwnReports = 200

// ownReports are the reports that the pages of a result link to. Other commands can replace a run that is stored
// outside the result's directory, so the result gets a copy of its report.
type ownReports struct {
	dir resultDir
	// copies has the names of those copies.
	copies []string
	linked int
}

// of returns a run whose Report stays as it is, or is empty.
func (o *ownReports) of(run judge.Run) (judge.Run, error) {
	if run.Report == "" || o.linked == maxOwnReports {
		run.Report = ""
		return run, nil
	}
	o.linked++
	if o.dir.hasRuns {
		return run, nil
	}
	name, original := fmt.Sprintf("run-%d.html", len(o.copies)+1), run.Report
	o.copies, run.Report = append(o.copies, name), filepath.Join(o.dir.path, name)
	return run, intoFileIn("--out", run.Report, copyOf(original))
}

// ofAll is like [ownReports.of] for several runs.
func (o *ownReports) ofAll(runs []judge.Run) (own []judge.Run, err error) {
	own = make([]judge.Run, len(runs))
	for i := 0; i < len(runs) && err == nil; i++ {
		own[i], err = o.of(runs[i])
	}
	return own, err
}

// ofCases is like [ownReports.of] for the runs of a report.
func (o *ownReports) ofCases(report *judge.Report) (*judge.Report, error) {
	own := *report
	own.Cases = slices.Clone(report.Cases)
	for i, c := range own.Cases {
		if c.Run == nil {
			continue
		}
		run, err := o.of(*c.Run)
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
