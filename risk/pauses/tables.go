package pauses

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// histograms reads the log of jHiccup, and others of HdrHistogram that count stalls:
//
//	"StartTimestamp","Interval_Length","Interval_Max","Interval_Compressed_Histogram"
//	0.127,1.007,2.769,HISTFAAAAEV42pNpmSzMwMCg...
//
// Of each interval the longest stall counts. The histogram beside it is not read: for one
// stall of a second jHiccup counts a thousand, of 1000, 999, 998 ms and so on, which is
// what a request would have met, and not how often the process stood still.
type histograms struct {
	observed time.Duration
	lengths  []time.Duration
	tag      string
	begun    bool
}

// widest is the longest interval of which one stall may stand for all.
const widest = time.Minute

func isHistogram(line string) bool {
	return strings.HasPrefix(line, `"StartTimestamp"`) || strings.Contains(line, ",HIST")
}

func (h *histograms) line(line string) error {
	if line == "" || line[0] == '#' || line[0] == '"' {
		return nil
	}
	tag := ""
	if strings.HasPrefix(line, "Tag=") {
		tag, line, _ = strings.Cut(line, ",")
	}
	if !h.begun {
		h.tag, h.begun = tag, true
	}
	if tag != h.tag { // another thing that the same process has measured
		return nil
	}
	fields := strings.Split(line, ",")
	if len(fields) != 4 {
		return fmt.Errorf("it has %d fields, and 4 are wanted", len(fields))
	}
	x, err := numbers(fields[:3])
	if err != nil {
		return err
	}
	if !(x[1] >= 0 && x[1] <= widest.Seconds()) {
		return fmt.Errorf("its interval has %g s: of each the longest stall counts, so %v at most are wanted, as with jHiccup -i 5000", x[1], widest)
	}
	d, err := length(x[2] / 1e3)
	if err != nil {
		return err
	}
	h.observed += span(x[1])
	h.lengths = append(h.lengths, d)
	return nil
}

func (h *histograms) log() Log { return Log{Observed: h.observed, Lengths: h.lengths} }

// table reads lengths in one column, or a time and a length in two:
//
//	at_s,pause_ms
//	0.5,12.7
//
// The head says the unit; without one each length has its own, as in 12.7ms.
type table struct {
	clock
	lengths []time.Duration
	begun   bool
	comma   string // between the columns
	units   []float64
	said    time.Duration
}

// Said begins the comment by which a table tells how long it went on.
const Said = "# observed "

func isTable(line string) bool {
	t := table{}
	return strings.HasPrefix(line, Said) || line != "" && line[0] != '#' && t.line(line) == nil
}

func (t *table) line(line string) error {
	if said, ok := strings.CutPrefix(line, Said); ok {
		d, err := time.ParseDuration(strings.TrimSpace(said))
		if err == nil && d > 0 {
			t.said = d
		}
		return err
	}
	if strings.TrimSpace(line) == "" || line[0] == '#' {
		return nil
	}
	if !t.begun {
		t.begun, t.comma = true, commaOf(line)
		if t.head(strings.Split(line, t.comma)) {
			return nil
		}
	}
	fields := strings.Split(line, t.comma)
	if len(fields) > 2 {
		return fmt.Errorf("it has %d columns: one with the length is wanted, or a time and the length", len(fields))
	}
	if len(t.units) > 0 && len(t.units) != len(fields) {
		return fmt.Errorf("it has %d columns, and the head has %d", len(fields), len(t.units))
	}
	var x []float64
	for i, f := range fields {
		s, err := t.number(strings.Trim(strings.TrimSpace(f), `"`), i, len(fields))
		if err != nil {
			return err
		}
		x = append(x, s)
	}
	d, err := length(x[len(x)-1])
	if err != nil {
		return err
	}
	if len(x) == 2 {
		t.at(x[0])
	}
	t.lengths = append(t.lengths, d)
	return nil
}

// head takes the units from the names of the columns.
func (t *table) head(names []string) bool {
	var units []float64
	for _, name := range names {
		name = strings.ToLower(strings.Trim(strings.TrimSpace(name), `"()[]`))
		if name == "" || name[0] >= '0' && name[0] <= '9' || name[0] == '.' || name[0] == '-' {
			return false
		}
		words := wordsOf(name)
		if len(words) == 0 {
			return false
		}
		units = append(units, unitOf(words))
	}
	last := strings.ToLower(names[len(names)-1])
	if len(units) > 2 || units[len(units)-1] == 0 && !slices.ContainsFunc(lengths, func(w string) bool { return strings.Contains(last, w) }) {
		return false
	}
	t.units = units
	return true
}

// commaOf finds what stands between the columns of a first line.
func commaOf(line string) string {
	for _, c := range []string{";", "\t"} {
		if strings.Contains(line, c) {
			return c
		}
	}
	return ","
}

func wordsOf(name string) []string {
	return strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return strings.ContainsRune("_ ()-[].@", r) })
}

// unitOf is how many of what the name of a column ends with make a second, or 0.
func unitOf(words []string) float64 {
	if len(words) == 0 {
		return 0
	}
	switch words[len(words)-1] {
	case "s", "sec", "secs", "seconds":
		return 1
	case "ms", "millis", "milliseconds":
		return 1e3
	case "us", "micros", "microseconds":
		return 1e6
	case "ns", "nanos", "nanoseconds":
		return 1e9
	}
	return 0
}

// lengths are words by which the head of a column without a unit is known.
var lengths = []string{"pause", "stall", "length", "duration", "hiccup"}

// number reads a length, or the time in the first of two columns, as seconds.
func (t *table) number(word string, column, columns int) (float64, error) {
	if t.comma != "," { // as where a comma stands in the middle of numbers
		word = strings.Replace(word, ",", ".", 1)
	}
	if d, err := time.ParseDuration(word); err == nil && word != "0" {
		return d.Seconds(), nil
	}
	if at, err := time.Parse(time.RFC3339, strings.Replace(word, " ", "T", 1)); err == nil {
		return float64(at.UnixMilli()) / 1000, nil
	}
	x, err := strconv.ParseFloat(word, 64)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%.30q is no length of time, such as 12.7ms", word)
	case column < len(t.units) && t.units[column] > 0:
		return x / t.units[column], nil
	case column == 0 && columns == 2: // a time, which is in seconds everywhere
		return x, nil
	}
	return 0, errors.New("the length has no unit: write 12.7ms, or call the column pause_ms")
}

func (t *table) log() Log {
	l := Log{Observed: t.observed(), Lengths: t.lengths}
	if t.said > 0 {
		l.Observed = t.said
	}
	return l
}
