package pauses

import (
	"fmt"
	"math"
	"slices"
)

// assumeSeconds handles times that have no unit and are not Unix time. They are seconds by
// default, but milliseconds would then make every rate 1,000 times too low. It refuses
// them if there is a sign of that, and otherwise records a warning.
func (t *table) assumeSeconds(times []float64) error {
	advice := fmt.Sprintf("name the column %.30[1]s_s or %.30[1]s_ms", t.times.name)
	if t.header == nil {
		advice = fmt.Sprintf("add the header time_s,%[1]s or time_ms,%[1]s", t.kind.noun)
	}
	if sign := t.signOfMilliseconds(times); sign != "" {
		return fmt.Errorf("its times could be seconds or milliseconds (%s); %s", sign, advice)
	}
	t.warning = "its times have no unit and were read as seconds. If they are milliseconds, the risk is up to 1,000 times higher; " + advice
	return nil
}

// signOfMilliseconds returns a reason to doubt that the times are seconds, or "".
func (t *table) signOfMilliseconds(times []float64) string {
	span := slices.Max(times) - slices.Min(times)
	total := 0.0
	for _, d := range t.lengths {
		total += d.Seconds()
	}
	// Milliseconds are ruled out if the rows would not fit in the time. One may overhang.
	if span == 0 || total-slices.Max(t.lengths).Seconds() > span/1e3*float64(len(t.processes)+1) {
		return ""
	}
	multiplesOf := func(n float64) bool {
		return !slices.ContainsFunc(times, func(x float64) bool { return math.Mod(x, n) != 0 })
	}
	// An hour in milliseconds reads as 42 days, and a month of seconds is ordinary.
	const overMonth, overYear = 35 * day, 370 * day
	fine := slices.IndexFunc(t.columns, func(c column) bool { return c.unit > 0 && c.unit < 1 })
	switch {
	case span > overYear, fine >= 0 && span > overMonth && multiplesOf(1):
		return fmt.Sprintf("as seconds they cover %.0f days", span/day)
	case fine >= 0 && (multiplesOf(1000) || multiplesOf(100) && !multiplesOf(60)): // whole minutes suggest seconds
		return fmt.Sprintf("all are multiples of 100, and %.30q is not in seconds", t.columns[fine].name)
	}
	return ""
}
