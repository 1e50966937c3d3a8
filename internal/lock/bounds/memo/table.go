package memo

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/text"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
)

// longestName is the number of letters to which the name of a lock is clipped.
const longestName = 24

// Cell is an entry of the table.
type Cell struct {
	Text string
	// Class is pass, violation, unknown or empty, as in the styles of a page.
	Class string
}

const (
	good    = "pass"
	bad     = "violation"
	unknown = "unknown"
)

var unknownCell = Cell{"unknown", unknown}

// Columns returns the headings of the table after that of the names.
func (m *Memo) Columns() []string {
	var columns []string
	for _, harm := range m.Bounds.Harms {
		columns = append(columns, harm.Label())
	}
	columns = append(columns, "jobs done", "wait after a crash")
	for _, harm := range m.Bounds.Harms {
		if m.hasRates {
			columns = append(columns, harm.Label()+" per year")
		}
	}
	return columns
}

// Cells returns the row of an option that is not missing.
func (m *Memo) Cells(o *Option) []Cell {
	var cells []Cell
	for _, a := range o.Answer.Answers {
		cells = append(cells, o.harmCell(a))
	}
	cells = append(cells, o.jobsCell(), o.waitCell())
	for _, harm := range m.Bounds.Harms {
		switch rate, isKnown := o.Yearly[harm]; {
		case isKnown:
			cells = append(cells, Cell{Text: fmt.Sprintf("%s (%s to %s)",
				roughly(rate.Yearly), roughly(rate.Low), roughly(rate.High))})
		case m.hasRates:
			cells = append(cells, unknownCell)
		}
	}
	return cells
}

// roughly returns a rate with two significant digits, or as a whole number.
func roughly(rate float64) string {
	if rate >= 10 {
		return fmt.Sprintf("%.0f", rate)
	}
	return fmt.Sprintf("%.2g", rate)
}

// isStuck reports whether jobs fail under the option even without a fault.
func (o *Option) isStuck() bool {
	return o.Answer.Unfinished != "" || o.Service != nil && o.Service.Unfinished != ""
}

func (o *Option) harmCell(a bounds.Answer) Cell {
	switch {
	case a.Verdict == bounds.Unsafe:
		return Cell{a.Verdict.Cell(), bad}
	case a.Verdict == bounds.Unknown:
		return Cell{a.Cell(), unknown}
	case o.isStuck(): // it does no harm because it does no work
		return Cell{"jobs fail", bad}
	}
	return Cell{a.Verdict.Cell(), good}
}

func (o *Option) jobsCell() Cell {
	switch s := o.Service; {
	case s == nil:
		return unknownCell
	case o.isStuck():
		return Cell{"none", bad}
	case s.Untried > 0:
		return Cell{Text: fmt.Sprintf("%d of %d, %d not tried", s.Completed, s.Jobs, s.Untried)}
	default:
		return Cell{Text: fmt.Sprintf("%d of %d", s.Completed, s.Jobs)}
	}
}

func (o *Option) waitCell() Cell {
	switch s := o.Service; {
	case s == nil:
		return unknownCell
	case s.Wait == 0:
		return Cell{"over " + text.Duration(s.WaitLimit), bad}
	case s.Wait < time.Second:
		return Cell{Text: text.Duration(s.Wait.Round(time.Millisecond))}
	default:
		return Cell{Text: text.Duration(s.Wait.Round(100 * time.Millisecond))}
	}
}

// The standings of an option, from the best to the worst. Each starts a sentence.
const (
	harmless     = "No harm was found with"
	keepsUpdates = "No update was lost, although two clients can believe that they hold the lock, with"
	overlaps     = "Two clients can hold the lock with"
	losesUpdates = "Updates can be lost with"
	stuck        = "Jobs cannot finish with"
	undecided    = "There is no answer for"
)

func (o *Option) standing() string {
	if o.Missing != "" {
		return undecided
	}
	updates := o.Answer.Answer(bounds.LostUpdate)
	switch {
	case updates != nil && updates.Verdict == bounds.Unsafe:
		return losesUpdates
	case o.isStuck():
		return stuck
	case o.Answer.Verdict == bounds.NoHarmFound:
		return harmless
	case o.Answer.Verdict != bounds.Unsafe:
		return undecided
	case updates != nil && updates.Verdict == bounds.NoHarmFound:
		return keepsUpdates
	}
	return overlaps
}

// Summary returns a sentence for each group of options that stand alike. The group of the team's lock as it is comes
// first, so that the decision begins as the verdict does. The others follow from the best to the worst.
func (m *Memo) Summary() []string {
	if len(m.Options) == 0 {
		return nil
	}
	var sentences []string
	own, all := m.Options[0].standing(), []string{harmless, keepsUpdates, overlaps, losesUpdates, stuck, undecided}
	others := slices.DeleteFunc(all, func(standing string) bool { return standing == own })
	for _, standing := range slices.Insert(others, 0, own) {
		var names []string
		for _, o := range m.Options {
			switch {
			case o.standing() != standing:
			case o.ID == changes:
				names = append(names, fmt.Sprintf("%s (%s)", o.Name, o.About))
			default:
				names = append(names, o.Name)
			}
		}
		if len(names) > 0 {
			sentences = append(sentences, fmt.Sprintf("%s: %s.", standing, strings.Join(names, ", ")))
		}
	}
	return sentences
}

// Notes explains the columns, and what a row rests on or lacks.
func (m *Memo) Notes() []string {
	jobs := "Jobs done: each job meets one of your faults at its largest size, while a rival waits."
	if !m.Bounds.HasFaults() {
		jobs = "Jobs done: one job runs without a fault, while a rival waits."
	}
	notes := []string{jobs + " Wait after a crash: the rival's, if the holder's process dies at its grant."}
	if m.hasRates {
		notes = append(notes, "Per year: single faults, as often and as large as your risk file has them. "+
			"Every lost write counts, and one fault can lose several.")
	}
	notes = append(notes, m.assumptionNotes()...)
	for _, o := range m.Options {
		problems := o.Problems
		if o.Service != nil && o.Service.Unfinished != "" {
			problems = append(slices.Clone(problems), o.Service.Unfinished)
		}
		for _, problem := range problems {
			notes = append(notes, fmt.Sprintf("%s: %s.", o.Name, problem))
		}
	}
	return notes
}

// assumptionNotes returns each assumption of the alternatives once, after the names of the rows that rest on it. Those
// of the team's lock follow the table anyway.
func (m *Memo) assumptionNotes() []string {
	var notes []string
	names := map[string][]string{}
	for _, o := range m.Options {
		if o.lock == "" || o.Missing != "" {
			continue
		}
		for _, assumption := range o.Assumed() {
			if names[assumption] == nil {
				notes = append(notes, assumption)
			}
			names[assumption] = append(names[assumption], o.Name)
		}
	}
	for i, assumption := range notes {
		notes[i] = fmt.Sprintf("Assumed for %s: %s.", strings.Join(names[assumption], ", "), assumption)
	}
	return notes
}

// Deployment returns the bounds as one phrase.
func (m *Memo) Deployment() string {
	b := m.Bounds
	parts := []string{text.Nodes(m.Nodes), "a TTL of " + text.Duration(b.TTL), "work of " + text.Duration(b.Work)}
	add := func(isSet bool, format string, args ...any) {
		if isSet {
			parts = append(parts, fmt.Sprintf(format, args...))
		}
	}
	add(b.ClientTimeout > 0, "a client timeout of %s", text.Duration(b.ClientTimeout))
	add(b.ClockRate > 0, "clocks that run %s fast", bounds.ClockRate.Format(b.ClockRate))
	if !b.HasFaults() {
		return strings.Join(parts, ", ") + ", and no fault"
	}
	add(b.Pause > 0, "pauses of %s", text.Duration(b.Pause))
	add(b.ClockStep.By > 0, "clock steps of %s on %s", text.Duration(b.ClockStep.By), text.Nodes(b.ClockStep.Nodes))
	add(b.LateMessage > 0, "messages that are %s late", text.Duration(b.LateMessage))
	add(b.CutOff > 0, "cut-offs of %s", text.Duration(b.CutOff))
	add(b.Crash.Nodes > 0, "crashes of %s (aof: %s; down for at least %s)",
		text.Nodes(b.Crash.Nodes), b.Crash.AOF, text.Duration(b.Crash.DownAtLeast))
	add(b.Failover.Lag > 0, "failovers with a lag of %s (no primary for at least %s)",
		text.Duration(b.Failover.Lag), text.Duration(b.Failover.DownAtLeast))
	return fmt.Sprintf("%s, and up to %s in one hold", strings.Join(parts, ", "), text.Count(b.MostFaults(), "fault"))
}
