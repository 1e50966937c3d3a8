package pauses

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// A column is a column of a table, as its name describes it.
type column struct {
	index int
	name  string
	words []string
	// unit is in seconds, or 0 if the name has none.
	unit float64
	// process is set if the column says which process a row belongs to.
	process bool
}

var (
	camelCase  = regexp.MustCompile(`([a-z])([A-Z])`)
	joinedUnit = regexp.MustCompile(`\b(pause|stall|duration|hold|time|uptime|timestamp)(ms|us|ns|secs?)\b`)
)

func newColumn(index int, name string) column {
	spaced := joinedUnit.ReplaceAllString(strings.ToLower(camelCase.ReplaceAllString(name, "$1 $2")), "$1 $2")
	c := column{index: index, name: name, words: strings.FieldsFunc(spaced, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })}
	for _, word := range c.words {
		// In pause_ms_min, the last word is a statistic and not minutes.
		if unit := units[word]; unit > 0 && (c.unit == 0 || word != "min") {
			c.unit = unit
		}
	}
	noun := strings.TrimSuffix(strings.TrimSuffix(strings.Join(c.words, " "), " name"), " id")
	c.process = slices.Contains([]string{"host", "hostname", "pod", "container", "process", "pid", "instance", "replica", "server", "client"}, noun)
	return c
}

func (c column) has(words ...string) bool {
	return slices.ContainsFunc(c.words, func(w string) bool { return slices.Contains(words, w) })
}

// timeRank orders columns by how surely they hold the time of a row; 0 is not at all.
func (c column) timeRank() int {
	switch {
	case c.has("timestamp", "at", "ts", "datetime", "epoch", "unix", "when"):
		return 3
	case c.has("start", "started", "acquired", "granted"):
		return 2
	case c.has("uptime"), len(c.words) > 0 && slices.Contains([]string{"time", "date", "t", "day"}, c.words[0]): // not wait_time
		return 1
	}
	return 0
}

// A tableKind describes what the rows of a table are.
type tableKind struct {
	noun string
	// names lists the words that identify the duration column, the most specific first.
	names [][]string
	// perProcess is set if the time covered is summed over processes, and anyName if a
	// unit is enough to identify the duration column.
	perProcess, anyName bool
	// suspectGap is the shortest gap, in seconds, that can indicate a wrong timestamp.
	suspectGap float64
}

var (
	pauseTable = tableKind{
		noun:       "pause",
		names:      [][]string{{"pause", "pauses", "paused", "stall", "stalls", "stalled", "hiccup", "hiccups", "stw"}, {"duration", "length"}},
		perProcess: true, anyName: true,
		suspectGap: 90 * day, // pauses come in bursts
	}
	holdTable = tableKind{noun: "hold", names: [][]string{{"hold", "held"}, {"work"}, {"duration"}, {"elapsed"}, {"length"}}}
)

var errNoHeader = errors.New("not a header")

// durationColumn finds the column with the durations.
func (k tableKind) durationColumn(columns []column) (column, error) {
	candidates := slices.DeleteFunc(slices.Clone(columns), func(c column) bool {
		return c.timeRank() > 1 || c.has("uptime", "end", "ended", "count", "id", "type", "kind", "cause", "reason", "name", "since", "between", "by")
	})
	where := func(keep func(column) bool) []column {
		return slices.DeleteFunc(slices.Clone(candidates), func(c column) bool { return !keep(c) })
	}
	for _, words := range k.names {
		found := where(func(c column) bool { return c.has(words...) && c.unit > 0 })
		if len(found) == 0 {
			found = where(func(c column) bool { return c.has(words...) })
		}
		if len(found) > 0 {
			return k.only(found)
		}
	}
	if !k.anyName {
		return column{}, errNoHeader
	}
	found := where(func(c column) bool { return c.unit > 0 && c.timeRank() == 0 })
	switch {
	case len(found) == 2 && len(columns) == 2 && found[0].unit > found[1].unit: // a time and a duration, in any language
		return found[1], nil
	case len(found) > 0:
		return k.only(found)
	}
	// As in timestamp,time_ms.
	if found = where(func(c column) bool { return c.unit > 0 }); len(found) == 1 &&
		(len(columns) == 1 || slices.ContainsFunc(columns, func(c column) bool { return c.timeRank() > 1 })) {
		return found[0], nil
	}
	return column{}, errNoHeader
}

func (k tableKind) only(found []column) (column, error) {
	if len(found) > 1 {
		return column{}, fmt.Errorf("both %.30q and %.30q could be the %s; keep %q in the name of only one, as in %s_ms", found[0].name, found[1].name, k.noun, k.noun, k.noun)
	}
	return found[0], nil
}

var clockOnly = regexp.MustCompile(`^\d{1,2}:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?[AaPp][Mm])?$`)

// timeColumns finds the column with the timestamps from the names and the first row. If
// that column has only dates, clock is the index of the one with the time of day, or -1.
func timeColumns(columns []column, durations int, row []string) (at column, clock int, ok bool) {
	best := 0
	clock = -1
	for _, c := range columns {
		if c.index == durations {
			continue
		}
		cell, rank := row[c.index], 2*c.timeRank()
		switch {
		case clockOnly.MatchString(cell) && clock < 0:
			clock, rank = c.index, min(rank, 1)
		case parseDate(cell).seconds.valid():
			rank += 10
		case rank > 0 && known(unixTime(decimal(cell))):
			rank += 8
		case rank == 0 && c.index == 0 && len(columns) == 2 && (c.unit > 0 || known(unixTime(decimal(cell)))):
			rank = 1
		}
		if rank > best {
			at, best = c, rank
		}
	}
	if best == 0 || !parseDay(row[at.index]).valid() {
		clock = -1
	}
	return at, clock, best > 0
}
