package archive

import (
	"errors"
	"fmt"
	"os"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/reports"
)

// AppendSummary appends a gate's result to a GitHub step summary file.
func AppendSummary(path string, g *judge.Report) error {
	limit := reports.SummaryLimit
	if info, err := os.Stat(path); err == nil {
		limit -= int(info.Size())
	}
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("write the summary: %w", err)
	}
	return errors.Join(reports.NewGate(g).Markdown(f, limit), f.Close())
}
