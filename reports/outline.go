package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/reports/incident"
	"github.com/holdfast-io/holdfast/reports/soak"
)

// Outline is the result of a command without its evidence, in the words of the terminal.
type Outline struct {
	// Word is the first word of the result, such as FAILED. Verdict determines its color.
	Word    string          `json:"word"`
	Verdict checker.Verdict `json:"verdict"`
	// Headline follows the word, and has the counts.
	Headline string    `json:"headline"`
	Findings []Heading `json:"findings,omitempty"`
}

// Heading names a finding.
type Heading struct {
	Label    string          `json:"label"`
	Severity checks.Severity `json:"severity,omitempty"`
	Title    string          `json:"title"`
	// Page is the URL of the finding's page, relative to the page of the result.
	Page string `json:"page,omitempty"`
	// Parts are the findings that the terminal prints under this one title.
	Parts []Heading `json:"parts,omitempty"`

	// Defect is nil if there are parts. Shrunk is the command of a smaller scenario with the same cause, if any.
	Defect *judge.Defect `json:"-"`
	Shrunk string        `json:"-"`
}

// Each returns the headings of the single findings.
func (o *Outline) Each() (all []*Heading) {
	for i := range o.Findings {
		h := &o.Findings[i]
		if len(h.Parts) == 0 {
			all = append(all, h)
		}
		for n := range h.Parts {
			all = append(all, &h.Parts[n])
		}
	}
	return all
}

// VerdictOf returns the verdict that an exit code stands for.
func VerdictOf(exitCode int) checker.Verdict {
	verdicts := map[int]checker.Verdict{
		judge.ExitExpected: checker.Pass, judge.ExitViolation: checker.Violation, judge.ExitError: checker.Error,
	}
	return cmp.Or(verdicts[exitCode], checker.Unknown)
}

// Outline returns the outline of what [Gate.Text] prints.
func (g *Gate) Outline() Outline {
	o := Outline{Word: g.Word(), Verdict: VerdictOf(g.ExitCode)}
	if o.Verdict == checker.Pass && g.HasKnownBugs() { // known bugs are no pass
		o.Verdict = checker.Unknown
	}
	if random := soak.Summarize(g.Report); g.Mode == judge.ModeRandom && random != nil {
		o.Headline = fmt.Sprintf("%s (%s%s)", randomCounts(g, random), randomExtent(g, random), g.nodesNote())
		for _, c := range causesToPrint(random) {
			o.Findings = append(o.Findings, g.headingOfCause(c, random))
		}
		return o
	}
	o.Headline = g.subjectAndCounts() + " (" + g.extent() + ")"
	for _, d := range joinLeaseLimits(g.Defects) {
		h := g.headingOf(d)
		if isJoined := !slices.ContainsFunc(g.Defects, func(o judge.Defect) bool { return o.Title == d.Title }); isJoined {
			h.Defect = nil
			for _, part := range g.Defects {
				if part.Lock == d.Lock && leaseHazard(part) != "" {
					h.Parts = append(h.Parts, g.headingOf(part))
				}
			}
		}
		o.Findings = append(o.Findings, h)
	}
	return o
}

func (g *Gate) headingOf(d judge.Defect) Heading {
	h := Heading{Label: defectLabel(d), Severity: d.Severity, Title: clip(g.lockPrefix(d.Lock) + g.TitleOf(d)), Defect: &d}
	if d.State == judge.Known {
		h.Label = "KNOWN " + h.Label
	}
	return h
}

// headingOfCause returns the heading of a cause of random runs. Its defect is the one in the cause's example.
func (g *Gate) headingOfCause(c printedCause, r *soak.Report) Heading {
	h := Heading{Label: c.label(), Severity: c.Severity, Title: c.titleWithLocks(r)}
	if c.Shrunk != nil {
		h.Shrunk = c.Shrunk.Repeat
	}
	example := &g.Cases[slices.IndexFunc(g.Cases, func(o judge.Case) bool { return o.Run != nil && o.Repeat == c.Repeat })]
	d := judge.Defect{
		Lock: example.Lock, Violation: c.First, Scenarios: []string{example.Scenario},
		Index: example.Index, Part: example.Part, Repeat: c.Repeat,
	}
	for _, x := range incident.All(*example.Run) { // of these, the representative violation has the schedule
		if x.Key == c.Key && (d.Check == "" || x.Cause.Title() == c.Title) {
			d = judge.NewDefect(x.Cause, example)
		}
	}
	d.Title, d.Severity, d.Fix = c.Title, c.Severity, c.Fix
	h.Defect = &d
	return h
}

// OutlineOfRuns returns the outline of runs that are compared with what their scenarios expect.
func OutlineOfRuns(runs []judge.Run, exitCode int) Outline {
	o := Outline{Word: judge.Undecided.String(), Verdict: VerdictOf(exitCode), Headline: tally(runs)}
	switch {
	case len(runs) == 1:
		word, detail := headline(runs[0])
		o.Word, o.Headline = word, strings.TrimSpace(detail+" ("+standingOf(runs[0])+")")
		o.Verdict = runs[0].Verdict
	case o.Verdict == checker.Violation:
		o.Word = judge.Surprise.String()
	case o.Verdict == checker.Error:
		o.Word = judge.Failed.String()
	case o.Verdict == checker.Pass:
		o.Word = strings.ToUpper(judge.AsExpected.String())
	}
	return o
}

// HeadingOfRun returns the most severe cause of a run, or else its verdict.
func HeadingOfRun(r judge.Run) Heading {
	if causes := explainIncidents(r); len(causes) > 0 {
		return Heading{Label: causes[0].Label(), Severity: causes[0].Severity, Title: causes[0].Title}
	}
	word, detail := headline(r)
	return Heading{Label: word, Title: detail}
}

// Naming returns the heading of a run with the run's name before its title, for a list of several runs.
func (h Heading) Naming(r judge.Run) Heading {
	h.Title = strings.TrimSuffix(fmt.Sprintf("%s / %s, seed %d: %s", r.Scenario, r.Lock, r.Seed, h.Title), ": ")
	return h
}

// Expectation returns how a run compares with what its scenario expects, or "" if it has shown a defect and there is
// nothing to compare that with.
func Expectation(r judge.Run) string {
	if reproduces(r) {
		return ""
	}
	return judge.Stand(r).String()
}

// ExplainDefect describes a defect as [Explain] describes a cause.
func ExplainDefect(d judge.Defect) Explained {
	source := shownSource(d.Violation)
	x := Explained{
		Check: d.Check, Severity: d.Severity, Title: d.Title, Source: source, Calls: source.Calls,
		Steps: d.Violation.Schedule, Sentence: upper(sentence(d.Violation)), Stack: stackLines(d.Stack), Do: d.Fix,
	}
	if s := d.Violation.Shown; s != nil && s.Tried != "" && d.Severity != checks.Limit {
		x.Shown = howShown(d.Violation)
	}
	return x
}

// Where returns the scenarios that show a defect, such as "slow-work and 10 more".
func Where(d judge.Defect) string { return scenarioList(d) }
