package wire

import "regexp"

const sqlClock = `\b(?:(?:now|(?:clock|statement|transaction|unix)_timestamp|sysdate)\(\d?\)|` +
	`(?:current_|local|utc_)timestamp\b)`

// clockComparison matches the clock on either side of < or >, also in a sum or as the first argument of a function.
var clockComparison = regexp.MustCompile(
	`(?i)[<>]=?\s*(?:\w*\(\s*)?` + sqlClock + `|` + sqlClock + `(?:\(\d?\))?\s*(?:[-+][^,;=<>]{1,60})?[<>]`)

// ComparesClock reports whether SQL compares a time with the server's clock. To only store that clock is harmless.
func ComparesClock(sql string) bool { return clockComparison.MatchString(sql) }
