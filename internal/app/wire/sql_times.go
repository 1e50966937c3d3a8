package wire

import (
	"encoding/binary"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// These functions read the times and intervals in literals and parameters.

// maxDistance is how far from [trace.Epoch] a time or an interval may reach. A narrow range keeps IDs from being taken
// for Unix times.
const maxDistance = 100 * 24 * time.Hour

func isNearEpoch(t time.Time) bool { return t.Sub(trace.Epoch).Abs() <= maxDistance }

var dateLayouts = []string{
	time.DateTime, "2006-01-02 15:04:05Z07", "2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05Z07:00:00",
	"2006-01-02 15:04:05 Z07:00",
}

// parseTime returns the Unix time in milliseconds of a date with a time of day, or of a Unix time in any unit. It
// returns 0 for any other value. A time without a zone is local, and is read as UTC.
func parseTime(value string) (unixMilli int64, isLocal bool) {
	const shortest, longest = len("1767225600"), len("2006-01-02 15:04:05.000000000+00:00:00")
	if len(value) < shortest || len(value) > longest || !isDigit(value[0]) {
		return 0, false
	}
	if n, err := strconv.ParseFloat(value, 64); err == nil {
		return int64(math.Round(n * float64(unitOfUnixTime(n)) / float64(time.Millisecond))), false
	}
	for _, layout := range dateLayouts {
		if t, err := time.Parse(layout, strings.Replace(value, "T", " ", 1)); err == nil && isNearEpoch(t) {
			return t.UnixMilli(), layout == time.DateTime
		}
	}
	return 0, false
}

func isTime(value string) bool {
	unixMilli, _ := parseTime(value)
	return unixMilli != 0
}

// unitOfUnixTime returns the unit in which a number is a Unix time near [trace.Epoch], or 0.
func unitOfUnixTime(n float64) time.Duration {
	for _, unit := range []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond} {
		if math.Abs(n*unit.Seconds()-float64(trace.Epoch.Unix())) <= maxDistance.Seconds() {
			return unit
		}
	}
	return 0
}

var units = map[string]time.Duration{
	"MICROSECOND": time.Microsecond, "MILLISECOND": time.Millisecond, "MS": time.Millisecond,
	"SECOND": time.Second, "SEC": time.Second, "S": time.Second,
	"MINUTE": time.Minute, "MIN": time.Minute, "M": time.Minute,
	"HOUR": time.Hour, "H": time.Hour, "DAY": 24 * time.Hour, "D": 24 * time.Hour,
}

// unitOf returns the length of a unit of time in the singular or the plural, or 0.
func unitOf(word string) time.Duration {
	word = strings.ToUpper(word)
	if unit, ok := units[word]; ok {
		return unit
	}
	return units[strings.TrimSuffix(word, "S")]
}

// intervalPart matches hours, minutes and seconds with colons, or a number with its unit.
var intervalPart = regexp.MustCompile(`^[ ,PT]*(?:(\d+):(\d\d):([\d.]+)|(-?[\d.]+) *([A-Za-z]+))`)

// parseInterval returns the length of an interval such as "1 minute 30 seconds", "0:01:30" or "PT90S", or 0.
func parseInterval(value string) (total time.Duration) {
	add := func(number string, unit time.Duration) {
		n, _ := strconv.ParseFloat(number, 64) // a malformed number counts as 0
		total += scale(unit, n)
	}
	for value != "" {
		m := intervalPart.FindStringSubmatch(value)
		if m == nil || (m[1] == "" && unitOf(m[5]) == 0) {
			return 0
		}
		add(m[1], time.Hour)
		add(m[2], time.Minute)
		add(m[3], time.Second)
		add(m[4], unitOf(m[5]))
		value = value[len(m[0]):]
	}
	return total
}

// scale returns a multiple of a unit, or 0 if that exceeds [maxDistance].
func scale(unit time.Duration, factor float64) time.Duration {
	if product := float64(unit) * factor; math.Abs(product) <= float64(maxDistance) {
		return time.Duration(product)
	}
	return 0
}

// postgresParameters returns the values of a Bind message as text. body begins after the statement's name.
func postgresParameters(body []byte) (values []string) {
	take := func(n int) []byte {
		n = min(max(n, 0), len(body))
		taken := body[:n]
		body = body[n:]
		return taken
	}
	formats := take(2 * int(bigEndian(take(2))))
	for i := range int(bigEndian(take(2))) {
		if len(body) == 0 {
			break
		}
		value := take(int(bigEndian(take(4))))
		format := min(2*i+1, len(formats)-1) // a single format applies to all values
		if format >= 0 && formats[format] == 1 {
			values = append(values, binaryParameter(value))
		} else {
			values = append(values, string(value))
		}
	}
	return values
}

// bigEndian returns the signed integer in at most eight bytes.
func bigEndian(b []byte) (n int64) {
	for i, c := range b {
		if i == 0 {
			n = int64(int8(c))
		} else {
			n = n<<8 | int64(c)
		}
	}
	return n
}

// binaryParameter returns a value of PostgreSQL's binary format as text. A client need not declare its types, but
// the plausible times, intervals, floats and integers have no encoding in common.
func binaryParameter(b []byte) string {
	const intervalSize, microsecondsTo2000 = 16, 946_684_800_000_000
	isText := !strings.ContainsFunc(string(b), func(c rune) bool { return c < ' ' || c > '~' })
	switch {
	case isText:
		return string(b)
	case len(b) == intervalSize && bigEndian(b[12:]) == 0:
		return fmt.Sprintf("%d days %d microseconds", bigEndian(b[8:12]), bigEndian(b[:8]))
	case len(b) > 8:
		return ""
	}
	n := bigEndian(b)
	if float := math.Float64frombits(uint64(n)); float > 1e-6 && float < 1e19 {
		return strconv.FormatFloat(float, 'f', -1, 64)
	}
	if t := time.UnixMicro(n + microsecondsTo2000); isNearEpoch(t) { // only its type tells whether it has a zone
		return t.UTC().Format(time.DateTime + ".000000")
	}
	return strconv.FormatInt(n, 10)
}

// parameters returns the values with which a statement is executed, as text. f begins after the statement's ID.
func (d *mysql) parameters(s *mysqlStatement, f mysqlFields) (values []string) {
	const flagsAndIterations = 5
	f.bytes(flagsAndIterations)
	count := uint64(s.query.timed.parameters)
	if d.has(mysqlQueryAttributes) {
		count = min(f.length(), maxTimedTokens)
	}
	nulls := f.bytes((count + 7) / 8)
	if hasNewKinds := f.fixed(1) == 1; hasNewKinds {
		s.parameterKinds = nil
		for range count {
			s.parameterKinds = append(s.parameterKinds, byte(f.fixed(2)))
			if d.has(mysqlQueryAttributes) {
				f.text() // its name
			}
		}
	}
	values = f.values(s.parameterKinds, nulls, 0)
	for i, kind := range s.parameterKinds {
		values[i] = mysqlParameter(kind, values[i])
	}
	return values
}

// mysqlParameter returns a result of [mysqlFields.value] with a date or a double written out.
func mysqlParameter(kind byte, value string) string {
	const double, timestamp, datetime = 0x05, 0x07, 0x0c
	if bits, err := strconv.ParseUint(value, 0, 64); kind == double && err == nil {
		return strconv.FormatFloat(math.Float64frombits(bits), 'f', -1, 64)
	}
	if kind != timestamp && kind != datetime {
		return value
	}
	var b [11]byte
	copy(b[:], value)
	return fmt.Sprintf("%04d-%02d-%02d %02d:%02d:%02d.%06d",
		binary.LittleEndian.Uint16(b[:]), b[2], b[3], b[4], b[5], b[6], binary.LittleEndian.Uint32(b[7:]))
}
