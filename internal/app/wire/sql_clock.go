package wire

import "regexp"

const sqlClock = `\b(?:(?:now|(?:clock|statement|transaction|unix)_timestamp|sysdate)\(\d?\)|` +
	`(?:current_|local|utc_)timestamp\b)`

// clockComparison matches the clock on either side of < or >, also in a sum, or in functions as the first argument
// that is not a string.
var clockComparison = regexp.MustCompile(`(?i)[<>]=?\s*(?:\w*\(\s*(?:'\w*'\s*,\s*)?)*` + sqlClock + `|` +
	sqlClock + `(?:\(\d?\))?\)*\s*(?:[-+][^,;=<>]{1,60})?[<>]`)

func comparesClock(sql string) bool {
	const maxExamined = 16 << 10 // the rest of a longer query is data
	return clockComparison.MatchString(sql[:min(len(sql), maxExamined)])
}
