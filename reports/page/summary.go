package page

import (
	"cmp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/view"
	"github.com/holdfast-io/holdfast/reports"
)

// summarize returns the first screen without its diagram. It is about the most severe cause.
func summarize(r reports.Run, story reports.Story) view.Summary {
	s := view.Summary{Label: displayText(story.Word), Class: classOf(r.Verdict), Title: reports.Plainly(r), Subject: "scenario " + r.Scenario}
	if fault, ok := strings.CutPrefix(r.Scenario, judge.SearchPrefix); ok {
		s.Subject = "fault: " + fault
	}
	if r.Lock != judge.UnnamedLock {
		s.Subject = r.Lock + ", " + s.Subject
	}
	s.Facts = append([]string{r.About}, story.Grounds...)
	if len(story.Causes) > 0 {
		cause := story.Causes[0]
		s.Label, s.Class = cause.Label(), cmp.Or(string(cause.Severity), s.Class)
		s.Calls, s.Fix = displayTexts(sourceOf(cause)), displayText(cause.Do)
		if cause.Expected { // a demonstration, in which the outcome matters most
			s.Subject += ": expected by this scenario"
			s.Facts = append(s.Facts, cause.Sentence, cause.Harm)
		} else {
			s.Title, s.Facts = cause.Title, []string{cause.Sentence, cause.Harm}
		}
		if r.Error != "" && !cause.Expected {
			s.Facts = append(s.Facts, "The run failed: "+reports.InLine(r.Error))
		}
	}
	s.Facts = displayTexts(slices.DeleteFunc(s.Facts, func(fact string) bool { return fact == "" }))
	s.Title, s.Subject = displayText(strings.TrimSuffix(s.Title, ".")), displayText(s.Subject)
	return s
}

// sourceOf returns the calls that sent the faulty command. If the defect is no command, such as a
// renewal that never came, it returns the line of the client's last one.
func sourceOf(cause reports.Explained) []string {
	culprit := slices.IndexFunc(cause.Steps, func(s checker.Step) bool { return s.Culprit })
	if len(cause.Calls) > 0 || culprit < 0 {
		return cause.Calls
	}
	for _, s := range slices.Backward(cause.Steps[:culprit]) {
		if s.Line != "" && s.Who == cause.Steps[culprit].Who {
			return []string{"after " + s.Line}
		}
	}
	return nil
}
