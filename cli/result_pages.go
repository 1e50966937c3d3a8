package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/page"
	"github.com/holdfast-io/holdfast/reports/soak"
)

// printer prints a result as text.
type printer func(io.Writer, reports.TextOptions) error

// newResult is a command's result before it is stored.
type newResult struct {
	reports.Outline
	runs []judge.Run
	// write writes the page, if there is one. page is its name, unless that is the usual one.
	write func(io.Writer) error
	page  string
	// copies has the names of the reports that were copied for its pages.
	copies []string
}

// save stores a result, and returns the path of its page or "".
func (d resultDir) save(r newResult) (string, error) {
	if d.path == "" {
		return "", nil
	}
	stored, path := archive.Result{Command: d.command, Outline: r.Outline, Reports: r.copies}, ""
	if r.write != nil {
		stored.Page = cmp.Or(r.page, archive.IndexFile)
		path = filepath.Join(d.path, stored.Page)
		if err := intoFileIn("--out", path, r.write); err != nil {
			return "", err
		}
	}
	return path, archive.SaveResult(d.path, stored, r.runs)
}

// index returns a function that writes the usual page of a result.
func (d resultDir) index(outline reports.Outline, linked []judge.Run, text printer) func(io.Writer) error {
	return func(w io.Writer) error {
		var output strings.Builder
		if err := text(&output, textOptions(&output)); err != nil {
			return err
		}
		return page.Result{Outline: outline, Command: d.command, Output: output.String(), Runs: linked}.Write(w, d.path)
	}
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
	outline := reports.OutlineOfRuns(all, tally.ExitCode())
	if tally.Void {
		outline.Word, outline.Verdict = "INTERRUPTED", checker.Error
	}
	return s.saveOutline(outline, all, text)
}

func (s *selection) saveOutline(outline reports.Outline, all []judge.Run, text printer) (string, error) {
	r := newResult{Outline: outline, runs: all}
	if !s.storesPages() {
		return s.result.save(r)
	}
	own := ownReports{dir: s.result}
	linked, err := own.ofAll(all)
	if err != nil {
		return "", err
	}
	r.write, r.copies = s.result.index(outline, linked, text), own.copies
	return s.result.save(r)
}

func (s *selection) storesPages() bool {
	return s.result.path != "" && s.pages != string(runs.PagesNever)
}

// saveReport stores the result of a gate, a search or random runs, with a page for each finding.
func (d resultDir) saveReport(ctx context.Context, report *judge.Report, h *histories) (string, error) {
	if d.path == "" {
		return "", nil
	}
	own := ownReports{dir: d}
	linked, err := own.ofCases(report)
	if err != nil {
		return "", err
	}
	r := newResult{Outline: reports.NewGate(report).Outline(), runs: runsOf(report), copies: own.copies}
	if err := d.saveFindings(ctx, linked, &r.Outline, h); err != nil {
		return "", err
	}
	r.write = d.index(r.Outline, runsOf(linked), reports.NewGate(report).Text)
	if report.Mode == judge.ModeRandom {
		r.write = func(w io.Writer) error { return page.WriteLongRun(w, soak.Summarize(linked), d.path) }
	}
	return d.save(r)
}

// saveFindings writes a page for each finding of a report, and links the report's outline to them.
func (d resultDir) saveFindings(ctx context.Context, report *judge.Report, o *reports.Outline, h *histories) error {
	defer h.close()
	for i, heading := range o.Each() {
		write := copyOf(heading.Defect.Timeline) // a later search may replace the page of an application's finding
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
