package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/page"
	"github.com/holdfast-io/holdfast/reports/soak"
)

// printer prints a result as text.
type printer func(io.Writer, reports.TextOptions) error

// newResult is a command's result while it is being stored.
type newResult struct {
	archive.Result
	*archive.Draft
	runs []judge.Run
}

// save stores the result that fill describes, and returns the path of its page or "". Every command stores its result
// here, before it prints it. An incomplete result never replaces a complete one.
func (d resultDir) save(isComplete bool, fill func(*newResult) error) (string, error) {
	if d.Path == "" {
		return "", nil
	}
	draft, err := d.NewDraft(isComplete)
	if err != nil {
		return "", fmt.Errorf("--out: %w", err)
	}
	defer draft.Close()
	r := &newResult{Result: archive.Result{Command: d.command, Inputs: d.inputs}, Draft: draft}
	if err = fill(r); err == nil {
		err = draft.Commit(r.Result, r.runs)
	}
	if err != nil {
		return "", fmt.Errorf("--out: %w", err)
	}
	if r.Page == "" {
		return "", nil
	}
	return filepath.Join(draft.Dir, r.Page), nil
}

// write adds a file to the result, and returns the path that it will have.
func (r *newResult) write(name string, write func(io.Writer) error) (string, error) {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return "", err
	}
	return r.Add(name, b.Bytes())
}

// writePage adds the page of the result.
func (r *newResult) writePage(name string, write func(io.Writer) error) error {
	r.Page = name
	_, err := r.write(name, write)
	return err
}

// writeIndex adds the usual page of a result.
func (r *newResult) writeIndex(linked []judge.Run, text printer) error {
	var output strings.Builder
	if err := text(&output, textOptions(&output)); err != nil {
		return err
	}
	index := page.Result{Outline: r.Outline, Command: r.Command, Output: output.String(), Runs: linked}
	return r.writePage(archive.IndexFile, func(w io.Writer) error { return index.Write(w, r.Dir) })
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
	return s.saveOutline(outline, all, tally, text)
}

func (s *selection) saveOutline(o reports.Outline, all []judge.Run, tally judge.Tally, text printer) (string, error) {
	return s.result.save(tally.ExitCode() != judge.ExitError, func(r *newResult) error {
		r.Outline, r.runs = o, all
		if !s.storesPages() {
			return nil
		}
		linked, err := r.ownReports(all)
		if err != nil {
			return err
		}
		return r.writeIndex(linked, text)
	})
}

func (s *selection) storesPages() bool { return s.pages != string(runs.PagesNever) }

// isFinished reports whether a command has made all the runs that it was asked for.
func isFinished(ctx context.Context, report *judge.Report) bool {
	isCutShort := func(c judge.Case) bool {
		lacksRuns := c.Run == nil || c.AllRuns().Missing > 0
		hasSpentBudget := c.Coverage != nil && c.Coverage.Unknown == search.BudgetSpent
		hasFailedRun := c.Status == judge.CaseError // a finding outranks it in the exit code
		return lacksRuns && c.Reason != judge.StoppedAtFirst || hasSpentBudget || hasFailedRun
	}
	hasStopped := ctx.Err() != nil || report.ExitCode == judge.ExitError
	return !hasStopped && !slices.ContainsFunc(report.Cases, isCutShort)
}

// saveReport stores the result of a gate, a search or random runs, with a page for each finding.
func (d resultDir) saveReport(ctx context.Context, report *judge.Report, h *histories) (string, error) {
	defer h.close()
	isComplete := isFinished(ctx, report)
	if isComplete { // a late interrupt must not leave its pages without their histories
		ctx = context.WithoutCancel(ctx)
	}
	return d.save(isComplete, func(r *newResult) error {
		r.Outline, r.runs = reports.NewGate(report).Outline(), runsOf(report)
		linked, err := r.withOwnReports(report)
		if err == nil {
			err = r.writeFindings(ctx, linked, h)
		}
		switch {
		case err != nil:
			return err
		case report.Mode != judge.ModeRandom:
			return r.writeIndex(runsOf(linked), reports.NewGate(report).Text)
		}
		summary := soak.Summarize(linked)
		return r.writePage(archive.IndexFile, func(w io.Writer) error { return page.WriteLongRun(w, summary, r.Dir) })
	})
}

// writeFindings adds a page for each finding of a report, and links the outline to them.
func (r *newResult) writeFindings(ctx context.Context, report *judge.Report, h *histories) error {
	for i, heading := range r.Each() {
		write := copyOf(heading.Defect.Timeline) // a later search may replace the page of an application's finding
		if heading.Defect.Timeline == "" {
			c := report.Case(*heading.Defect)
			finding := page.Finding{Heading: *heading, Result: archive.IndexFile}
			if c.Run != nil {
				finding.Run, finding.History = *c.Run, h.of(ctx, c, *heading.Defect)
			}
			write = func(w io.Writer) error { return finding.Write(w, r.Dir) }
		}
		heading.Page = fmt.Sprintf("finding-%d.html", i+1)
		if _, err := r.write(heading.Page, write); err != nil {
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
