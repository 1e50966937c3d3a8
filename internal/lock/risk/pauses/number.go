package pauses

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// unknown stands for a missing number.
var unknown = math.NaN()

func known(x float64) bool { return !math.IsNaN(x) }

// decimal parses a number that a program printed, with the decimal point or comma of its
// locale and without digit grouping.
func decimal(text string) float64 {
	if text == "" || !strings.Contains("0123456789.,-+", text[:1]) {
		return unknown
	}
	x, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	if err != nil || math.IsInf(x, 0) {
		return unknown
	}
	return x
}

// units maps the names of time units to seconds.
var units = func() map[string]float64 {
	m := map[string]float64{}
	for seconds, names := range map[float64]string{
		1e-9: "ns nsec nanos nanoseconds", 1e-6: "us µs μs usec usecs micros microseconds",
		1e-3: "ms msec msecs milli millis millisec millisecond milliseconds", 1: "s sec secs second seconds",
		60: "min mins minutes", 3600: "h hr hrs hours", day: "d days",
	} {
		for name := range strings.FieldsSeq(names) {
			m[name] = seconds
		}
	}
	return m
}()

const day = 86400

// readings are the values of a cell under two conventions: decimal point and decimal
// comma for numbers, day first and month first for dates. A convention that does not fit
// the cell gives unknown.
type readings [2]float64

func certain(x float64) readings { return readings{x, x} }

func (r readings) valid() bool { return known(r[0]) || known(r[1]) }

func (r readings) ambiguous() bool { return known(r[0]) && known(r[1]) && r[0] != r[1] }

// under returns the value under a convention, or the other value if that does not fit.
func (r readings) under(convention int) float64 {
	if known(r[convention]) {
		return r[convention]
	}
	return r[1-convention]
}

// evidence records which conventions the cells of a table require.
type evidence [2]bool

func (e *evidence) observe(r readings) {
	e[0] = e[0] || known(r[0]) && !known(r[1])
	e[1] = e[1] || known(r[1]) && !known(r[0])
}

// convention returns the convention that the cells agree on, if there is exactly one.
func (e evidence) convention() (int, bool) {
	if e[1] {
		return 1, !e[0]
	}
	return 0, e[0]
}

var (
	// grouped matches numbers with thousands separators under each convention.
	grouped = [2]*regexp.Regexp{
		regexp.MustCompile(`^[1-9]\d{0,2}(?:[,'’ \x{a0}\x{202f}]\d{3})+(?:\.\d+)?$`),
		regexp.MustCompile(`^[1-9]\d{0,2}(?:[.'’ \x{a0}\x{202f}]\d{3})+(?:,\d+)?$`),
	}
	hoursMinutesSeconds = regexp.MustCompile(`^(\d+):([0-5]\d):([0-5]\d(?:[.,]\d+)?)$`)
)

// parseNumber parses a number as people and spreadsheets write it.
func parseNumber(text string) readings {
	r := certain(unknown)
	for i, marks := range []struct{ decimal, other string }{{".", ","}, {",", "."}} {
		if !strings.Contains(text, marks.other) {
			r[i] = decimal(text)
		}
		if !known(r[i]) && grouped[i].MatchString(text) {
			r[i] = decimal(strings.Map(func(c rune) rune {
				if c >= '0' && c <= '9' || string(c) == marks.decimal {
					return c
				}
				return -1
			}, text))
		}
	}
	return r
}

// parseSeconds parses a duration that has its own unit, or a number in the given unit.
// A unit of 0 means that the cell must have its own.
func parseSeconds(text string, unit float64) readings {
	number := strings.TrimRightFunc(text, func(c rune) bool { return c >= 'A' && c != '\u00a0' })
	if suffix := text[len(number):]; suffix != "" {
		unit = units[strings.ToLower(suffix)]
	}
	if r := parseNumber(strings.TrimSpace(number)); r.valid() && unit > 0 {
		return readings{r[0] * unit, r[1] * unit}
	}
	if d, err := time.ParseDuration(strings.ToLower(strings.TrimPrefix(text, "PT"))); err == nil {
		return certain(d.Seconds())
	}
	if m := hoursMinutesSeconds.FindStringSubmatch(text); m != nil {
		return certain(decimal(m[1])*3600 + decimal(m[2])*60 + decimal(m[3]))
	}
	return certain(unknown)
}

// decimalMarks decides whether a table uses the decimal point or the decimal comma.
type decimalMarks struct {
	evidence
	// point and comma are cells such as 1.500 and 1,500, which may be 1.5 or 1500.
	point, comma example
}

func (m *decimalMarks) observe(r readings, line int, text string) {
	m.evidence.observe(r)
	switch {
	case !r.ambiguous():
	case strings.Contains(text, ","):
		m.comma.set(line, text)
	default:
		m.point.set(line, text)
	}
}

// resolve returns the convention. If no cell proves one, the delimiter suggests it:
// spreadsheets write semicolons exactly where the comma is the decimal mark.
func (m *decimalMarks) resolve(delimiter string) (int, error) {
	convention, ok := m.convention()
	doubtful := m.comma
	switch {
	case ok:
		return convention, nil
	case delimiter == ";":
		convention, doubtful = 1, m.point
	default:
		convention = 0
	}
	if doubtful.line > 0 {
		return 0, problemAt(doubtful.line, "%.30q is ambiguous: the mark could separate decimals or thousands; save the file without thousands separators, with commas between columns and a decimal point", doubtful.text)
	}
	return convention, nil
}
