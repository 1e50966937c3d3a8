package wire

import "regexp"

// The expression of [clockCall.replacement] as it was sent, which the body of a function keeps, and as PostgreSQL
// prints it in other definitions. The group is the original use of the clock.
var (
	sentReplacement = regexp.MustCompile(`(?s)CAST\(CASE WHEN current_setting\('+` + regexp.QuoteMeta(clockParameter) +
		`'+, true\) <> .*? ELSE (.*?) END AS \w+(?:\(\d+\))?\)`)
	printedReplacement = regexp.MustCompile(`(?s)CASE\s+WHEN \(current_setting\('` + regexp.QuoteMeta(clockParameter) +
		`'::text, true\) <> .*?\sELSE (.*?)\s+END\b`)
)

// RestoreClock returns a definition from PostgreSQL's catalog as it was before holdfast replaced the clock.
func RestoreClock(definition string) string {
	return printedReplacement.ReplaceAllString(sentReplacement.ReplaceAllString(definition, "$1"), "$1")
}
