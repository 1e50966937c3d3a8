package packagetest

import (
	"os"
	"slices"

	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/reports"
)

// result reads the report that holdfast has written.
func (t *test) result() (*judge.Report, error) {
	f, err := os.Open(t.file(resultFile))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	gate, err := reports.ReadGate(f)
	return (*judge.Report)(gate), err
}

// conclusive reports whether any run reached a verdict. The exit code does not show that, since a
// baseline can accept unknown results.
func conclusive(r *judge.Report) bool {
	return slices.ContainsFunc(r.Cases, func(c judge.Case) bool {
		return len(c.Findings) > 0 || !slices.ContainsFunc(r.Gaps(&c), func(g judge.Gap) bool { return g.State != judge.Tolerated && g.Check != "" })
	})
}
