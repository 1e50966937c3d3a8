package page

import (
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/incident"
	"github.com/holdfast-io/holdfast/reports/view"
)

var (
	//go:embed assets/result.html
	resultHTML string
	//go:embed assets/finding.html
	findingHTML string
	// HeadingsHTML defines the template "headings", which lists a slice of [reports.Heading]. HeadingsCSS has its styles.
	//go:embed assets/headings.html
	HeadingsHTML string
	//go:embed assets/headings.css
	HeadingsCSS string

	resultLayout  = view.Template(HeadingsHTML + resultHTML)
	findingLayout = view.Template(ladderHTML + findingHTML)
)

// Result is the page of a command's result.
type Result struct {
	reports.Outline
	Command string
	// Output is what the terminal shows.
	Output string
	Runs   []judge.Run
}

// Write writes the page, which is to be saved in dir. It links to those runs that have a report.
func (r Result) Write(w io.Writer, dir string) (err error) {
	data := struct {
		Policy, Command, Output string
		CSS                     template.CSS
		Summary                 view.Summary
		Findings, Runs          []reports.Heading
		Unlisted                int
	}{
		Policy: view.Policy, Command: displayLines(r.Command), Output: displayLines(r.Output),
		CSS: template.CSS(HeadingsCSS), Findings: r.Findings,
		Summary: view.Summary{Label: r.Word, Class: classOf(r.Verdict), Title: r.Headline, Subject: "result"},
	}
	for _, run := range r.Runs {
		if run.Report == "" {
			data.Unlisted++
			continue
		}
		h := reports.HeadingOfRun(run).Naming(run)
		if h.Page, err = relative(dir, run.Report); err != nil {
			return err
		}
		data.Runs = append(data.Runs, h)
	}
	if err := resultLayout.Execute(w, data); err != nil {
		return fmt.Errorf("writing the page of the result: %w", err)
	}
	return nil
}

// Finding is the page of one finding of a result. It needs no script, and none of the files of its run.
type Finding struct {
	reports.Heading
	// Run shows the heading's defect. Its History may be nil.
	Run     judge.Run
	History *history.History
	// Result is the name of the result's page, which is in the same directory.
	Result string
}

type findingContent struct {
	firstScreen
	Policy, Repeat, Shrunk, Report, Result string
	Stack                                  []string
	CSS                                    template.CSS
}

// Write writes the page, which is to be saved in dir.
func (f Finding) Write(w io.Writer, dir string) (err error) {
	d := *f.Defect
	x := reports.ExplainDefect(d)
	c := findingContent{
		Policy: view.Policy, CSS: template.CSS(pageCSS), Result: f.Result,
		Repeat: displayLines(d.Repeat), Shrunk: displayLines(f.Shrunk), Stack: displayTexts(x.Stack),
	}
	c.Summary = view.Summary{
		Label: f.Label, Class: cmp.Or(string(f.Severity), classOf(checker.Violation)), Title: displayText(f.Title),
		Subject: displayText(d.Lock + ", " + reports.Where(d)), Calls: displayTexts(sourceOf(x)), Fix: displayText(x.Do),
		Facts: paragraphs(x.Sentence, x.Source.Note, x.Shown, d.Spread),
	}
	c.drawDefect(d, f.Run, f.History)
	if f.Run.Report != "" {
		if c.Report, err = relative(dir, f.Run.Report); err != nil {
			return err
		}
	}
	if err := findingLayout.Execute(w, c); err != nil {
		return fmt.Errorf("writing the page of a finding: %w", err)
	}
	return nil
}

// drawDefect draws the schedule of a defect. Without a history, the diagram lacks the bars of the holds.
func (s *firstScreen) drawDefect(d judge.Defect, r judge.Run, h *history.History) {
	steps := d.Violation.Schedule
	switch {
	case h == nil && len(steps) > 0:
		s.Summary.Diagram = &view.Diagram{}
		for _, step := range steps {
			s.Summary.Diagram.Events = append(s.Summary.Diagram.Events, view.Event{Step: step})
		}
	case h == nil || len(h.Events) == 0:
	case len(steps) > 0:
		s.Summary.Diagram = diagramOf(facts.Gather(reports.Tame(h)), steps)
	default:
		results := incident.Drawn(r)
		for _, x := range incident.All(r) {
			if v := x.Cause.Found; v.Summary == d.Violation.Summary && slices.Equal(v.Ops, d.Violation.Ops) {
				results = x.Results()
			}
		}
		s.drawLadder(facts.Gather(reports.Tame(h)), results)
	}
}
