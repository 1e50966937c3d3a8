package wire

import "regexp"

const sqlClock = `\b(?:(?:now|(?:clock|statement|transaction|unix)_timestamp|sysdate)\(\d?\)|` +
	`(?:current_|local|utc_)timestamp\b)`

// clockComparison matches the clock on either side of < or >, also in a sum or as the first argument of a function.
var clockComparison = regexp.MustCompile(
	`(?i)[<>]=?\s*(?:\w*\(\s*)?` + sqlClock + `|` + sqlClock + `(?:\(\d?\))?\s*(?:[-+][^,;=<>]{1,60})?[<>]`)

func comparesClock(sql string) bool {
	const maxExamined = 16 << 10 // the rest of a longer query is data
	return clockComparison.MatchString(sql[:min(len(sql), maxExamined)])
}
