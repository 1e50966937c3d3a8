package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/page"
)

// printer prints a result as text.
type printer func(io.Writer, reports.TextOptions) error

// newResult is a command's result before it is stored.
type newResult struct {
	reports.Outline
	runs []judge.Run
	// print prints what the page repeats of the terminal. If it is nil, write writes the page. Without either, the
	// result has no page.
	print printer
	write func(io.Writer) error
	// page is the name of the page, unless that is the usual one.
	page string
}

// save stores a result, and returns the path of its page or "".
func (d resultDir) save(r newResult) (string, error) {
	if d.path == "" {
		return "", nil
	}
	if r.print != nil {
		var output strings.Builder
		if err := r.print(&output, textOptions(&output)); err != nil {
			return "", err
		}
		index := page.Result{Outline: r.Outline, Command: d.command, Output: output.String(), Runs: r.runs}
		r.write = func(w io.Writer) error { return index.Write(w, d.path) }
	}
	stored, path := archive.Result{Command: d.command, Outline: r.Outline}, ""
	if r.write != nil {
		stored.Page = cmp.Or(r.page, archive.IndexFile)
		path = filepath.Join(d.path, stored.Page)
		if err := intoFileIn("--out", path, r.write); err != nil {
			return "", err
		}
	}
	return path, archive.SaveResult(d.path, stored, r.runs)
}

// printReportLine prints the path of a result's page, if it has one and the format is for people.
func printReportLine(w io.Writer, format, path string) error {
	if path == "" || format != "text" {
		return nil
	}
	_, err := fmt.Fprintf(w, "\nReport: %s\n", reports.Printable(path))
	return err
}

// saveRuns stores the result of runs that are only compared with their scenarios.
func (s *selection) saveRuns(ctx context.Context, all []judge.Run, tally judge.Tally, text printer) (string, error) {
	tally.Void = ctx.Err() != nil
	return s.saveOutline(reports.OutlineOfRuns(all, tally.ExitCode()), all, text)
}

func (s *selection) saveOutline(outline reports.Outline, all []judge.Run, text printer) (string, error) {
	if s.pages == string(runs.PagesNever) {
		text = nil
	}
	return s.result.save(newResult{Outline: outline, runs: all, print: text})
}

// saveReport stores the result of a gate or a search, with a page for each finding.
func (d resultDir) saveReport(ctx context.Context, report *judge.Report, h *histories) (string, error) {
	if d.path == "" {
		return "", nil
	}
	outline := reports.NewGate(report).Outline()
	if err := d.saveFindings(ctx, report, &outline, h); err != nil {
		return "", err
	}
	return d.save(newResult{Outline: outline, runs: runsOf(report), print: reports.NewGate(report).Text})
}

// saveFindings writes a page for each finding of a report, and links the report's outline to them.
func (d resultDir) saveFindings(ctx context.Context, report *judge.Report, o *reports.Outline, h *histories) error {
	defer h.close()
	for i, heading := range o.Each() {
		write := func(w io.Writer) error { // a later search may replace the page of an application's finding
			text, err := os.ReadFile(heading.Defect.Timeline)
			if err == nil {
				_, err = w.Write(text)
			}
			return err
		}
		if heading.Defect.Timeline == "" {
			c := report.Case(*heading.Defect)
			finding := page.Finding{Heading: *heading, Result: archive.IndexFile}
			if c.Run != nil {
				finding.Run, finding.History = *c.Run, h.of(ctx, c, *heading.Defect)
			}
			write = func(w io.Writer) error { return finding.Write(w, d.path) }
		}
		heading.Page = fmt.Sprintf("finding-%d.html", i+1)
		if err := intoFileIn("--out", filepath.Join(d.path, heading.Page), write); err != nil {
			return err
		}
	}
	return nil
}

// histories gets the histories that the pages of findings draw. A fault search stores none, so its plans are run again.
type histories struct {
	runner runs.Runner
	// jobs has the job of each plan, by the index and the part of its case.
	jobs map[[2]int]archive.Job
}

func newHistories(d *dependencies) *histories {
	runner := runs.Runner{Executor: d.executor, Child: d.child, Pool: &runs.Pool{}}
	return &histories{runner: runner, jobs: map[[2]int]archive.Job{}}
}

func (h *histories) add(c judge.Case, job archive.Job) { h.jobs[[2]int{c.Index, c.Part}] = job }

func (h *histories) close() { h.runner.Pool.Close() }

// of returns the history of a case that shows a defect, or nil if it cannot be had.
func (h *histories) of(ctx context.Context, c *judge.Case, d judge.Defect) *history.History {
	job, isPlan := h.jobs[[2]int{c.Index, c.Part}]
	mayHang := d.Check == checks.Conduct
	if c.Run.History != "" || !isPlan || mayHang {
		return storedHistory(*c.Run)
	}
	job.Unconfirmed = true
	again, err := h.runner.Run(ctx, job, true)
	if err != nil || again.HistorySHA256 != c.Run.HistorySHA256 { // another history would not match the verdict
		return nil
	}
	return again.Recorded
}
