// Package htmlpage renders the answer of a search within bounds as one self-contained HTML file, and its
// parts for the playground. The output is deterministic, and has no script.
package htmlpage

import (
	"context"
	_ "embed" // the template and its styles
	"errors"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/internal/lock/bounds/memo"
	"github.com/holdfast-io/holdfast/internal/lock/bounds/region"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/reports/ladder"
	"github.com/holdfast-io/holdfast/reports/view"
	"github.com/holdfast-io/holdfast/scenarios"
)

var (
	//go:embed page.html
	pageHTML string
	// CSS has the styles of the parts.
	//go:embed page.css
	CSS string

	layout = view.Template(pageHTML)
)

// Page is an answer with its pictures.
type Page struct {
	// Result may gain limits until the page is written.
	Result *bounds.Result
	// Memo has the options for that result. It is nil if they were not compared.
	Memo *memo.Memo
	// Region is nil if it was not searched. Hint then explains how to get it.
	Region *region.Region
	Hint   string

	Witnesses []witness
}

// witness is a harmful run with its schedule.
type witness struct {
	*bounds.Witness
	Harms []string
	// Cause is nil unless the causes were searched.
	Cause *bounds.Cause
	// Ladder is the sequence diagram, and Slim its form for narrow screens. Problem explains their absence.
	Ladder, Slim     template.HTML
	Caption, Problem string
}

// New returns the page of a result. It runs the scenario of each witness to draw its schedule.
func New(ctx context.Context, lock bounds.Lock, r *bounds.Result) *Page {
	p := &Page{Result: r}
	for _, c := range r.Causes {
		p.Witnesses = append(p.Witnesses, witness{Witness: c.Witness, Cause: &c})
	}
	for _, a := range r.Answers {
		if a.Witness != nil && len(r.Causes) == 0 {
			p.addWitness(a)
		}
	}
	for i := range p.Witnesses {
		w := &p.Witnesses[i]
		if err := w.draw(ctx, lock, r); err != nil {
			w.Problem = err.Error()
		}
	}
	return p
}

// addWitness adds the run of an unsafe answer. Harms that have the same set-up and faults share one.
func (p *Page) addWitness(a bounds.Answer) {
	i := slices.IndexFunc(p.Witnesses, func(w witness) bool { return w.Story() == a.Witness.Story() })
	if i < 0 {
		p.Witnesses = append(p.Witnesses, witness{Witness: a.Witness, Harms: []string{a.Harm.Label()}})
		return
	}
	shared := &p.Witnesses[i]
	shared.Harms = append(shared.Harms, a.Harm.Label())
	if a.Harm == bounds.LostUpdate { // its run shows more
		shared.Witness = a.Witness
	}
}

func (w *witness) draw(ctx context.Context, lock bounds.Lock, r *bounds.Result) error {
	scenario, err := scenarios.Parse("witness", []byte(w.Scenario))
	if err != nil {
		return err
	}
	h, err := lock.Run(ctx, scenario, r.Bounds.TTL)
	if err != nil {
		return err
	}
	results := checker.Judge(h)
	gathered := facts.Gather(reports.Tame(h))
	gathered.Faults = slices.DeleteFunc(slices.Clone(gathered.Faults), r.IsSetup) // the text has the bare majority
	diagram, ok := ladder.Of(gathered, results)
	if !ok || len(judge.Violated(results)) == 0 {
		return errors.New("a second run of the scenario has not shown the harm")
	}
	w.Ladder, w.Slim, w.Caption = template.HTML(diagram.SVG()), template.HTML(diagram.Slim().SVG()), diagram.Caption()
	return nil
}

// Title names the harms and the number of faults that they need.
func (w witness) Title() string {
	if w.Cause != nil {
		return "Cause: " + w.Cause.Heading()
	}
	need := "with " + text.Count(len(w.Faults), "fault")
	if len(w.Faults) == 0 {
		need = "without any fault"
	}
	return strings.Join(w.Harms, " and ") + " " + need
}

// Write writes the whole page.
func (p *Page) Write(w io.Writer) error {
	if err := layout.Execute(w, p); err != nil {
		return fmt.Errorf("write the page of the answer: %w", err)
	}
	return nil
}

// Part returns one part of the page as escaped HTML: "limits", "witnesses", "region" or "caveats".
func (p *Page) Part(name string) (string, error) {
	var b strings.Builder
	err := layout.ExecuteTemplate(&b, "bounds-"+name, p)
	return strings.TrimSpace(b.String()), err
}

// Policy returns the Content Security Policy.
func (p *Page) Policy() string { return view.Policy }

// Styles returns [CSS] for the template.
func (p *Page) Styles() template.CSS { return template.CSS(CSS) }

// Picture returns the region as SVG, whose text is escaped.
func (p *Page) Picture() template.HTML { return template.HTML(p.Region.SVG()) }

// Comparison returns the picture of the options as SVG, whose text is escaped.
func (p *Page) Comparison() template.HTML { return template.HTML(p.Memo.SVG()) }

var styleOf = map[bounds.Verdict]struct{ label, class string }{
	bounds.Unsafe:      {"UNSAFE", "violation"},
	bounds.NoHarmFound: {"NO HARM FOUND", "pass"},
	bounds.NoProgress:  {"NO PROGRESS", "violation"},
	bounds.Unknown:     {"UNKNOWN", "unknown"},
}

// Summary returns the heading of the page.
func (p *Page) Summary() view.Summary {
	style := styleOf[p.Result.Verdict]
	title := strings.TrimSpace(strings.TrimPrefix(p.Result.Headline(), style.label))
	return view.Summary{
		Label: style.label, Class: style.class, Title: strings.TrimSuffix(title, "."),
		Subject: p.Result.Lock + " within bounds, " + text.Count(p.Result.Runs, "run") + " in the simulator",
	}
}

// Outline returns the verdict and the harms of the page, with links that begin with the page's URL.
func (p *Page) Outline(url string) reports.Outline {
	s := p.Summary()
	o := reports.Outline{Word: s.Label, Verdict: checker.Verdict(s.Class), Headline: s.Title}
	for i, w := range p.Witnesses {
		h := reports.Heading{Label: "HARM", Title: w.Title(), Page: fmt.Sprintf("%s#witness-%d", url, i)}
		if w.Cause != nil {
			h.Label, h.Title = "CAUSE", w.Cause.Heading()
		}
		o.Findings = append(o.Findings, h)
	}
	return o
}
