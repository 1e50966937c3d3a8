package runner

import (
	"regexp"
	"strconv"
	"strings"
)

// variable matches what differs between workers and runs: tokens, IDs, times and counts.
var variable = regexp.MustCompile(`[\w+/=-]*\d[\w+/=.-]*|[\w+/=-]{20,}`)

// pattern returns a text without its variable parts.
func pattern(text string) string { return variable.ReplaceAllString(text, "#") }

var (
	alphanumeric = regexp.MustCompile(`[[:alnum:]]+`)
	// keyWord matches a word, with a number or without, unless it is too irregular to be a word.
	keyWord = regexp.MustCompile(`^([A-Z]{3,}|[A-Z]?[a-z]{3,}(?:[A-Z][a-z]+)*)\d*$`)
	hexWord = regexp.MustCompile(`^[[:xdigit:]]+$`)
)

// keyPattern returns a key without its variable parts. It keeps the words next to an ID, because
// only they distinguish the lock order-7-lock from the data order-7.
func keyPattern(key string) string {
	return variable.ReplaceAllStringFunc(key, func(part string) string {
		words := "#"
		for _, field := range alphanumeric.FindAllString(part, -1) {
			if m := keyWord.FindStringSubmatch(field); m != nil && !hexWord.MatchString(field) {
				words += m[1] + "#"
			}
		}
		return words
	})
}

// timePattern matches a time near the epoch of runs: a Unix time in any unit, or a date with a time of day.
const timePattern = `\b17[67]\d{7}(?:\d{3}){0,3}(?:\.\d+)?\b|\b202[56]-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?`

var (
	timestamp = regexp.MustCompile(timePattern)
	// literal matches what may differ between equal runs: a time or a random token.
	literal = regexp.MustCompile(timePattern + `|[\w+/=-]{20,}|\b[0-9a-f]{16,}\b|\b0\.\d{12,}`)
	// plainWords matches a long name, which is no token.
	plainWords = regexp.MustCompile(`^[A-Za-z_/-]+\d{0,4}$`)
)

// unixMilli converts a Unix time in any unit to milliseconds. It returns 0 for a date.
func unixMilli(stamp string) int64 {
	const digits = 13 // of a time in milliseconds
	ms, _ := strconv.ParseInt((strings.Replace(stamp, ".", "", 1) + "000")[:digits], 10, 64)
	return ms
}

func replaceLiterals(text string, replace func(string) string) string {
	return literal.ReplaceAllStringFunc(text, func(l string) string {
		if plainWords.MatchString(l) {
			return l
		}
		return replace(l)
	})
}

func withoutLiterals(text string) string {
	return replaceLiterals(text, func(string) string { return "#" })
}

// asEval returns the same text for a script that is sent in full and for one that is sent by its digest.
func asEval(text string) string { return strings.ReplaceAll(text, "EVALSHA", "EVAL") }
