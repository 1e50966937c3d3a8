package pauses

import (
	"bufio"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/infile"
)

// Work is what a table of holds tells, with a line for each grant to any client:
//
//	time,client,hold_ms
//	2026-03-01T10:00:00Z,web-1,1840
//
// The lines may be in any order, as those of several clients one after the other are.
type Work struct {
	// Holds are the lengths, the shortest first.
	Holds []time.Duration
	// Every is the time from one grant to the next on average; 0 where it does not tell.
	Every time.Duration
}

// ReadWorkFile reads a table of holds.
func ReadWorkFile(path string) (Work, error) {
	f, err := infile.Open(os.OpenFile, path)
	if err != nil {
		return Work{}, fmt.Errorf("read the work: %w", err)
	}
	defer f.Close()
	w, err := ReadWork(f)
	if err != nil {
		return Work{}, fmt.Errorf("read the work: %s: %w", path, err)
	}
	return w, nil
}

// ReadWork is [ReadWorkFile] for text from anywhere.
func ReadWork(r io.Reader) (Work, error) {
	in := bufio.NewReaderSize(infile.Text(r, most), 1<<16)
	var t holds
	for n, more := 1, true; more; n++ {
		text, err := nextLine(in)
		if err != nil && !errors.Is(err, io.EOF) {
			return Work{}, err
		}
		more = err == nil
		if err := t.line(text); err != nil {
			return Work{}, &infile.Problem{Line: n, Says: err.Error()}
		}
	}
	w, n := Work{Holds: t.lengths}, len(t.lengths)
	switch {
	case n == 0:
		return Work{}, errors.New("no line tells of a hold: write one for each grant, such as 1.8s")
	case t.said > 0:
		w.Every = t.said / time.Duration(n)
	case len(t.times) > 1:
		var err error
		if w.Every, err = every(t.times); err != nil {
			return Work{}, err
		}
	}
	slices.Sort(w.Holds)
	return w, nil
}

// every is the time between grants. One time that is wrong, such as a 0, would spread all
// others over decades and make any harm look rare.
func every(times []float64) (time.Duration, error) {
	const mostGap, leastTimes = 0.9, 10
	slices.Sort(times)
	whole := times[len(times)-1] - times[0]
	for i := 1; i < len(times) && len(times) >= leastTimes; i++ {
		if gap := times[i] - times[i-1]; gap > mostGap*whole {
			return 0, fmt.Errorf("nearly all of its time is one gap, from second %.0f to %.0f: mend a time that is wrong, or say what it covers in a line %q", times[i-1], times[i], strings.TrimSpace(Said)+" 24h")
		}
	}
	return span(whole / float64(len(times)-1)), nil
}

// holds takes the lines of such a table.
type holds struct {
	comma    string
	units    []float64 // of each column, in parts of a second; nil before the first line
	at, hold int       // columns; at is -1 where there are no times
	times    []float64
	said     time.Duration
	lengths  []time.Duration
}

func (t *holds) line(text string) error {
	if said, ok := strings.CutPrefix(text, Said); ok {
		d, err := time.ParseDuration(strings.Trim(said, " \t,;")) // a spreadsheet fills the row up
		if t.said = d; err != nil || d <= 0 {
			return fmt.Errorf("%.30q is no length of time, such as 24h", said)
		}
	}
	if strings.Trim(text, " \t,;") == "" || text[0] == '#' {
		return nil
	}
	if t.units == nil {
		t.comma = commaOf(text)
	}
	fields, err := split(text, t.comma)
	if err != nil {
		return err
	}
	if t.units == nil {
		if named, err := t.head(fields); named || err != nil {
			return err
		}
	}
	if len(fields) != len(t.units) {
		return fmt.Errorf("it has %d columns, and the first line has %d", len(fields), len(t.units))
	}
	if t.at >= 0 {
		at, err := moment(fields[t.at], t.units[t.at])
		if err != nil {
			return err
		}
		t.times = append(t.times, at)
	}
	word := fields[t.hold]
	if t.comma != "," { // where it is, "1,500" may as well be more than a thousand
		word = strings.Replace(word, ",", ".", 1)
	}
	s, ok := seconds(word, t.units[t.hold])
	switch {
	case !ok:
		return fmt.Errorf("%.30q is no length of time: write 1.8s, or numbers in a column such as hold_ms", fields[t.hold])
	case s < 0 || s > Longest.Seconds():
		return fmt.Errorf("a hold of %g s: is the unit right?", s)
	}
	t.lengths = append(t.lengths, span(s).Round(time.Microsecond))
	return nil
}

func split(text, comma string) (fields []string, err error) {
	if fields = strings.Split(text, comma); strings.Contains(text, `"`) {
		r := csv.NewReader(strings.NewReader(text))
		r.Comma, r.TrimLeadingSpace = rune(comma[0]), comma != "\t"
		if fields, err = r.Read(); err != nil {
			return nil, errors.New(`a quotation mark (") is out of place, or not closed on its line`)
		}
	}
	for i := range fields {
		fields[i] = strings.TrimSpace(fields[i])
	}
	return fields, nil
}

// head finds the columns, and says whether the line names them. Without names the last is
// the hold, and one before it the time.
func (t *holds) head(names []string) (named bool, err error) {
	t.units, t.at, t.hold = make([]float64, len(names)), len(names)-2, len(names)-1
	if last := names[t.hold]; len(names) <= 2 && strings.IndexAny(last, "0123456789.-") == 0 {
		return false, nil
	}
	words := make([][]string, len(names))
	for i, name := range names {
		words[i] = wordsOf(name)
		t.units[i] = unitOf(words[i])
	}
	t.at = column(words, "timestamp", "at", "ts", "datetime", "start", "started", "acquired", "granted")
	if t.at < 0 { // wait_time is no moment
		t.at = slices.IndexFunc(words, func(w []string) bool {
			return len(w) > 0 && (w[0] == "time" || w[0] == "date") && !slices.Contains(w, "held")
		})
	}
	if t.at >= 0 {
		words[t.at] = nil
	}
	if t.hold = column(words, "hold", "held", "work", "duration", "elapsed", "length"); t.hold < 0 {
		return true, errors.New("no column says for how long the lock was held: call it hold_ms or hold_s")
	}
	return true, nil
}

// column is the one with the first of some words in its name, or -1.
func column(names [][]string, wanted ...string) int {
	for _, word := range wanted {
		if i := slices.IndexFunc(names, func(name []string) bool { return slices.Contains(name, word) }); i >= 0 {
			return i
		}
	}
	return -1
}

// seconds reads a length with its own unit, or a number in that of its column.
func seconds(word string, unit float64) (float64, bool) {
	if x, err := strconv.ParseFloat(word, 64); err == nil && unit > 0 {
		return x / unit, !math.IsNaN(x) && !math.IsInf(x, 0)
	}
	d, err := time.ParseDuration(word)
	return d.Seconds(), err == nil
}

// moment reads a date with its time, or a number since any beginning, as seconds.
func moment(word string, unit float64) (float64, error) {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05", "2006-01-02T15:04:05Z07", "2006-01-02T15:04:05Z0700"} {
		if at, err := time.Parse(layout, strings.Replace(word, " ", "T", 1)); err == nil {
			return float64(at.UnixMilli()) / 1000, nil
		}
	}
	s, ok := seconds(strings.Replace(word, ",", ".", 1), max(unit, 1))
	if !ok {
		return 0, fmt.Errorf("%.30q is no time: write 2026-03-01T10:00:00Z, or seconds", word)
	}
	// As seconds since 1970 this is beyond the year 5000: it counts something smaller.
	for unit == 0 && s > 1e11 {
		s /= 1000
	}
	return s, nil
}
