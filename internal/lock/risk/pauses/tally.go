package pauses

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// A tally accumulates what a parser has found.
type tally struct {
	lengths   []time.Duration
	timelines map[string]*timeline // by process label
	// stated is time that the file declares as covered, in addition to the timelines.
	stated time.Duration
	// untimed explains why the timestamps are unusable.
	untimed error
	// records counts the intact lines of the format.
	records, unrelated    int
	skipped, firstSkipped int
	notes                 []string
	warning               string
}

// add records a pause or hold.
func (t *tally) add(seconds float64) error {
	if !(seconds >= 0 && seconds <= Longest.Seconds()) {
		return fmt.Errorf("a duration of %g s is outside 0 to 24h; check the unit", seconds)
	}
	t.lengths = append(t.lengths, duration(seconds))
	return nil
}

// skip records a damaged line.
func (t *tally) skip(line int) {
	t.skipped++
	if t.firstSkipped == 0 || line < t.firstSkipped {
		t.firstSkipped = line
	}
}

func (t *tally) note(text string) {
	if !slices.Contains(t.notes, text) {
		t.notes = append(t.notes, text)
	}
}

func (t *tally) timeline(label string) *timeline {
	if t.timelines[label] == nil {
		if t.timelines == nil {
			t.timelines = map[string]*timeline{}
		}
		t.timelines[label] = &timeline{}
	}
	return t.timelines[label]
}

// merge adds what the parser of another format has found.
func (t *tally) merge(format string, u *tally) {
	t.lengths = append(t.lengths, u.lengths...)
	for label, line := range u.timelines {
		*t.timeline(format + " " + label) = *line
	}
	t.stated = addCapped(t.stated, u.stated)
	t.records += u.records
	if u.skipped > 0 {
		t.skip(u.firstSkipped)
		t.skipped += u.skipped - 1
	}
	t.notes = append(t.notes, u.notes...)
}

// covered returns the time covered and the number of processes that it is summed over.
// It returns zero if the time is unknown, with the reason if there is one.
func (t *tally) covered() (time.Duration, int, error) {
	if t.untimed != nil {
		return 0, 0, t.untimed
	}
	var sum coverage
	for _, label := range slices.Sorted(maps.Keys(t.timelines)) {
		c, err := t.timelines[label].covered()
		if err != nil {
			return 0, 0, err
		}
		sum.add(c)
	}
	if sum.gaps > 0 {
		t.note("the collection numbers show that part of the log is missing; that time is not counted")
	}
	// Rounding removes the floating-point error of subtracting Unix times.
	return addCapped(t.stated, duration(sum.seconds).Round(time.Millisecond)), sum.processes, nil
}

// summary sorts the durations and describes them.
func (t *tally) summary(format, of string) Input {
	slices.Sort(t.lengths)
	in := Input{Format: format, Of: of, Count: len(t.lengths), Skipped: t.skipped, FirstSkipped: t.firstSkipped, Unrelated: t.unrelated, Notes: t.notes, Warning: t.warning}
	for _, d := range t.lengths {
		in.Total, in.Longest = addCapped(in.Total, d), d
	}
	return in
}
