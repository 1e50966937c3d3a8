package model

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/reports"
)

// combinations returns the harmful combinations, pairs first. The receiver may be nil.
func (s *Simultaneous) combinations() []Combination {
	if s == nil {
		return nil
	}
	pairsFirst := func(a, b Combination) int { return len(b.Causes) - len(a.Causes) }
	return slices.SortedStableFunc(slices.Values(s.Combinations), pairsFirst)
}

// phrase names the faults of a combination, such as "a pause of over 2.9s and a clock step of 2s in one hold".
func (c Combination) phrase() string {
	var faults []string
	for _, name := range c.Causes {
		fault := "a " + strings.ReplaceAll(strings.TrimSuffix(name, "s"), "-", " ")
		switch {
		case name == pausing.name && c.PauseOver > 0:
			fault += " of over " + length(c.PauseOver)
		case name == clockSteps:
			fault += " of " + length(c.ClockStep)
		}
		faults = append(faults, fault)
	}
	switch len(faults) {
	case 0:
		return "work without a fault"
	case 1:
		return faults[0]
	}
	return strings.Join(faults, " and ") + " in one hold"
}

func (c Combination) harmNouns() (nouns []string) {
	if c.TwoHolders {
		nouns = append(nouns, "two holders")
	}
	if c.LostWrite {
		nouns = append(nouns, "a lost write")
	}
	return nouns
}

// harmSentence describes a harm that no sampled hold has shown. It has the estimate's interval, but does not rule
// out a higher rate. It is empty if no combination does that harm.
func (s *Simultaneous) harmSentence(h Harm, e Estimate, what string) string {
	for _, c := range s.combinations() {
		if c.does(h) {
			return fmt.Sprintf(
				"%s an estimated 0 to %s times a year, not counting the harm that a search found after %s.",
				what, formatRate(e.High), c.phrase())
		}
	}
	return ""
}

// headline returns the lines that follow the sentences about the harms. The receiver may be nil.
func (s *Simultaneous) headline(sentences []string) (lines []string) {
	for _, c := range s.combinations() {
		done := c.harmNouns()
		line := fmt.Sprintf("Not in the estimates: %s can cause %s", c.phrase(), strings.Join(done, " and "))
		if len(c.Causes) < 2 {
			lines = append(lines, fmt.Sprintf("%s up to %s times a year, if %s.", line, formatRate(c.AtMost), c.Setup))
			continue
		}
		// The rates need no introduction if they directly follow sentences that name the pair for each of its harms.
		isNamed := strings.Count(strings.Join(sentences, "\n"), c.phrase()) == len(done)
		if !isNamed || len(lines) > 0 {
			lines = append(lines, line+".")
		}
		lines = append(lines, fmt.Sprintf(
			"The two faults meet %s times a year if they are independent, "+
				"and up to %s times if one cause produces both.",
			formatSmallRate(c.IfIndependent), formatRate(c.AtMost)))
	}
	if s != nil && s.Unknown != "" {
		lines = append(lines, "The search for simultaneous faults is incomplete: "+reports.InLine(s.Unknown)+".")
	}
	return lines
}

// formatSmallRate is like [formatRate], and also has digits for the rate of a coincidence.
func formatSmallRate(x float64) string {
	const least = 1e-6
	switch {
	case x < least:
		return "fewer than " + strconv.FormatFloat(least, 'f', -1, 64)
	case x < minPrintedRate:
		return "about " + strconv.FormatFloat(x, 'f', 1-int(math.Floor(math.Log10(x))), 64)
	}
	return "about " + formatRate(x)
}

// remarks describes the run behind each combination, and what was searched. The receiver may be nil.
func (s *Simultaneous) remarks() (out []string) {
	for _, c := range s.combinations() {
		run := bounds.Witness{Setup: c.Setup, Steps: c.Steps}
		remark := fmt.Sprintf("The run with %s: %s.", c.phrase(), run.Story())
		if c.PreventedBy > 0 {
			remark += fmt.Sprintf(" A TTL of %s prevents it.", length(c.PreventedBy))
		}
		out = append(out, remark)
	}
	switch {
	case s == nil:
	case len(s.Combinations) > 0:
		out = append(out, "The figures for these runs count the holds that the faults strike. Harm also needs the "+
			"circumstances of the run and a waiting client. The tables omit it, also for the alternatives.")
	case s.Unknown == "" && len(s.Searched) > 1:
		out = append(out, fmt.Sprintf(
			"A search of the largest %s found no pair that does harm where neither fault does alone.",
			strings.Join(s.Searched, ", ")))
	}
	return out
}
