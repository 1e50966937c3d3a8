package pauses

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// A date is a parsed calendar timestamp.
type date struct {
	// seconds is Unix time, reading the day first and the month first.
	seconds readings
	// zone is utc, offset, or how a zone of unknown offset was written ("" for none).
	zone string
}

const (
	utc    = "UTC"
	offset = "offset"
)

var (
	timeOfDay  = regexp.MustCompile(`^(.+?)[T_ ,@:]+(\d{1,2}):([0-5]\d)(?::([0-6]\d(?:[.,]\d+)?))?[ \x{202f}]?([AaPp][Mm])? ?(.*)$`)
	zoneSuffix = regexp.MustCompile(`^(Z|z|UTC|GMT)?(?:([+-])(\d{1,2}):?(\d\d)?)? ?([A-Z]{2,5}|\[.*\]|\(.*\))?$`)

	dateLayouts = []string{
		"2006-1-2", "2006/1/2", "2006.1.2", "2.1.2006", "2.1.06", "2 Jan 2006", "2-Jan-2006", "2-Jan-06", "2/Jan/2006",
		"Jan 2, 2006", "Jan 2 2006", "January 2, 2006", "2 January 2006", "Mon, 2 Jan 2006", "Mon Jan 2 2006", "Monday, January 2, 2006",
	}
	// regionalLayouts have the day first and the month first.
	regionalLayouts = [][2]string{{"2/1/2006", "1/2/2006"}, {"2/1/06", "1/2/06"}, {"2-1-2006", "1-2-2006"}}
)

func unixSeconds(t time.Time) float64 { return float64(t.Unix()) + float64(t.Nanosecond())/1e9 }

// isoTime returns the Unix time of a timestamp that a program wrote, year first. One
// without a zone is read as UTC.
func isoTime(text string) float64 {
	if len(text) < len("2006-01-02T15:04") || text[4] != '-' {
		return unknown
	}
	return parseDate(text).seconds[0]
}

// parseDate parses a date with an optional time of day and zone.
func parseDate(text string) date {
	// The layouts of container runtimes and of the JVM come first, because they are hot.
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "20060102T150405Z0700"} {
		if t, err := time.Parse(layout, text); err == nil {
			if _, east := t.Zone(); east != 0 {
				return date{certain(unixSeconds(t)), offset}
			}
			return date{certain(unixSeconds(t)), utc}
		}
	}
	m := timeOfDay.FindStringSubmatch(text)
	if m == nil {
		return date{seconds: parseDay(text)}
	}
	hour, z := decimal(m[2]), zoneSuffix.FindStringSubmatch(m[6])
	if z == nil || hour > 24 || m[5] != "" && hour > 12 {
		return date{seconds: certain(unknown)}
	}
	if m[5] != "" && hour == 12 {
		hour = 0
	}
	if strings.EqualFold(m[5], "pm") {
		hour += 12
	}
	seconds := hour*3600 + decimal(m[3])*60 + decimal("0"+m[4])
	d := date{seconds: parseDay(m[1]), zone: z[5]}
	if z[1] != "" || z[2] != "" {
		d.zone = utc
	}
	if east := decimal(z[2]+"1") * (decimal("0"+z[3])*3600 + decimal("0"+z[4])*60); east != 0 {
		d.zone, seconds = offset, seconds-east
	}
	d.seconds = readings{d.seconds[0] + seconds, d.seconds[1] + seconds}
	return d
}

func parseDay(text string) readings {
	at := func(layout string) float64 {
		t, err := time.Parse(layout, text)
		if err != nil {
			return unknown
		}
		return unixSeconds(t)
	}
	for _, layout := range dateLayouts {
		if x := at(layout); known(x) {
			return certain(x)
		}
	}
	for _, pair := range regionalLayouts {
		if r := (readings{at(pair[0]), at(pair[1])}); r.valid() {
			return r
		}
	}
	return certain(unknown)
}

// Unix times are recognized from 1990 to 2100, and spreadsheet day numbers from 2009 to
// 2050. A count of seconds since any other start is accepted up to about three years.
const (
	minUnix, maxUnix           = 631152000, 4102444800
	minDayNumber, maxDayNumber = 40000, 55000
	maxElapsed                 = 1e8
)

// unixTime converts Unix time in seconds, milliseconds, microseconds or nanoseconds to
// seconds. The four ranges do not overlap. Any other number gives unknown.
func unixTime(x float64) float64 {
	for _, perSecond := range []float64{1, 1e3, 1e6, 1e9} {
		if s := x / perSecond; s >= minUnix && s <= maxUnix {
			return s
		}
	}
	return unknown
}

// A timeColumn collects the timestamps of a table. What they mean is decided for the
// column as a whole, since one cell rarely shows it.
type timeColumn struct {
	column
	cells []timeCell
	dates bool
	order evidence // of day and month
	zones []string
	// Examples for error messages: a cell that cannot be read, a date whose day and month
	// could be swapped, and a number that a spreadsheet has rounded.
	unreadable, swappable, rounded example
}

type timeCell struct {
	readings
	line    int32
	process int32
	// inSeconds is set if the cell had its own unit.
	inSeconds bool
}

// An example is the first cell of some kind.
type example struct {
	line int
	text string
}

func (e *example) set(line int, text string) {
	if e.line == 0 {
		*e = example{line, text}
	}
}

// add parses a cell. Numbers contribute to the table's evidence of a decimal mark.
func (c *timeColumn) add(text string, line int, process int32, marks *decimalMarks) {
	cell, isDate := timeCell{readings: parseNumber(text), line: int32(line), process: process}, false
	if !cell.valid() {
		d := parseDate(text)
		if cell.readings, isDate = d.seconds, d.seconds.valid(); isDate && !slices.Contains(c.zones, d.zone) && len(c.zones) < 3 {
			c.zones = append(c.zones, d.zone)
		}
	}
	if !cell.valid() && !strings.Contains(text, ":") { // a time of day alone wraps at midnight
		cell.readings, cell.inSeconds = parseSeconds(text, 0), true
	}
	if !cell.valid() || len(c.cells) > 0 && isDate != c.dates {
		c.unreadable.set(line, text)
		return
	}
	c.cells, c.dates = append(c.cells, cell), isDate
	if isDate {
		c.order.observe(cell.readings)
		if cell.ambiguous() {
			c.swappable.set(line, text)
		}
		return
	}
	marks.observe(cell.readings, line, text)
	const secondsDigits = len("1.772323200")
	if i := strings.IndexAny(text, "eE"); i >= 0 && i < secondsDigits && known(unixTime(cell.under(0))) {
		c.rounded.set(line, text)
	}
}

// plainSeconds describes times that are read as seconds by default.
const plainSeconds = "seconds"

// resolve returns the time of each cell in seconds and describes how they were read.
func (c *timeColumn) resolve(decimalMark int) (seconds []float64, how string, err error) {
	switch {
	case c.unreadable.line > 0:
		return nil, "", c.unreadableError()
	case c.dates:
		seconds, err = c.resolveDates()
		return seconds, "dates", err
	case c.rounded.line > 0:
		return nil, "", problemAt(c.rounded.line, "the time %.30q has been rounded; export it with all its digits", c.rounded.text)
	}
	unix, dayNumbers := 0, 0
	for _, cell := range c.cells {
		x := cell.under(decimalMark)
		if known(unixTime(x)) {
			unix++
		} else if x >= minDayNumber && x <= maxDayNumber && !cell.inSeconds {
			dayNumbers++
		}
		seconds = append(seconds, x)
	}
	unit, how := c.unit, "the unit in its name"
	switch {
	case unit > 0:
	case unix > 0:
		return seconds, "Unix time", c.resolveUnix(seconds)
	case dayNumbers == len(seconds) && c.has("date", "datetime", "day", "serial"):
		unit, how = day, "spreadsheet day numbers"
	case dayNumbers > len(seconds)/2:
		return nil, "", problemAt(int(c.cells[0].line), "the time %v could be seconds or a spreadsheet day number; name the column time_s or time_days", seconds[0])
	default:
		unit, how = 1, plainSeconds
	}
	return seconds, how, c.scale(seconds, unit)
}

func (c *timeColumn) unreadableError() error {
	return problemAt(c.unreadable.line, "cannot read %.40q as a timestamp; use dates such as 2026-03-01T10:00:00Z in every row, or numbers in every row", c.unreadable.text)
}

func (c *timeColumn) resolveUnix(numbers []float64) error {
	for i, x := range numbers {
		if numbers[i] = unixTime(x); !known(numbers[i]) {
			return problemAt(int(c.cells[i].line), "the time %.0f is not Unix time, but others in its column are; correct it", x)
		}
	}
	return nil
}

// scale converts numbers to seconds and refuses those that cannot be in that unit.
func (c *timeColumn) scale(numbers []float64, unit float64) error {
	unix := 0
	for i, x := range numbers {
		if !c.cells[i].inSeconds {
			numbers[i] *= unit
		}
		isUnix := numbers[i] >= minUnix && numbers[i] <= maxUnix
		if isUnix {
			unix++
		}
		switch s := numbers[i]; {
		case unit == day && x <= maxDayNumber && x >= 0:
		case unix > 0 && unix <= i, !isUnix && (s > maxElapsed || s < -maxElapsed), !isUnix && known(unixTime(x)) && c.has("timestamp", "epoch", "unix"):
			return problemAt(int(c.cells[i].line), "the time %.0f does not fit its column; correct it, or put the right unit in the column name, such as time_ms", x)
		}
	}
	return nil
}

func (c *timeColumn) resolveDates() ([]float64, error) {
	// Dates without a zone are comparable with each other and, by convention, with UTC.
	local := slices.DeleteFunc(slices.Clone(c.zones), func(z string) bool { return z == utc || z == offset })
	if len(local) > 0 && len(c.zones) > 1 && (len(c.zones) > 2 || !slices.Contains(c.zones, utc) || local[0] != "") {
		return nil, problemAt(0, "the dates mix time zones, and some have no UTC offset; add it, as in 2026-03-01T10:00:00+01:00")
	}
	order, decided := c.order.convention()
	first := c.cells[0]
	var seconds []float64
	for _, cell := range c.cells {
		// The order does not matter while it shifts every date by the same amount.
		if shift := cell.under(0) - cell.under(1) - (first.under(0) - first.under(1)); !decided && (shift > 1 || shift < -1) {
			return nil, problemAt(c.swappable.line, "cannot distinguish day and month in %.30q; write dates as 2026-03-01", c.swappable.text)
		}
		if cell.under(order) < minUnix {
			return nil, problemAt(int(cell.line), "the date is before 1990; correct it")
		}
		seconds = append(seconds, cell.under(order))
	}
	return seconds, nil
}
