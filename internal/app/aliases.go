package app

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// timePattern matches a time near [Epoch]: a Unix time in any unit, or a date with a time of day.
const timePattern = `\b17[67]\d{7}(?:\d{3}){0,3}(?:\.\d+)?\b|\b202[56]-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?`

var (
	timestamp = regexp.MustCompile(timePattern)
	// literal matches what may differ between equal runs: a time or a random token.
	literal = regexp.MustCompile(timePattern + `|[\w+/=-]{20,}|\b[0-9a-f]{16,}\b|\b0\.\d{12,}`)
	// plainWords matches a long name, which is no token.
	plainWords = regexp.MustCompile(`^[A-Za-z_/-]+\d{0,4}$`)
)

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

// aliases names literals by where they come from, so that equal states of different runs look equal.
// Each worker has its own names, because two can send the same time.
type aliases map[aliasKey]string

// aliasKey has worker 0 for the name under which a literal was last stored or read.
type aliasKey struct {
	worker  int
	literal string
}

// keep leaves the literals of the setup's data as they are.
func (a aliases) keep(content string) {
	for _, l := range literal.FindAllString(content, -1) {
		a[aliasKey{0, l}] = l
	}
}

// define names the new literals in a worker's commands. The rounds of a poll write nothing, and so
// have equal names. What looks like a token may be a constant, unless it goes to a lock.
func (a aliases) define(worker, writes int, commands [][]string, onLock bool) {
	n, variable := 0, timestamp
	if onLock {
		variable = literal
	}
	for _, words := range commands {
		if strings.HasPrefix(words[0], "EVAL") { // a script's source and its digest are the same to Redis
			words = words[min(2, len(words)):]
		}
		for _, l := range variable.FindAllString(strings.Join(words, " "), -1) {
			n++
			key := aliasKey{worker, l}
			a[key] = cmp.Or(a[key], fmt.Sprintf("<%d.%d.%d>", worker, writes, n))
		}
	}
}

// replace returns what a worker has stored or read, with names for its literals.
func (a aliases) replace(worker int, text string) string {
	return replaceLiterals(text, func(l string) string {
		own, shared := aliasKey{worker, l}, aliasKey{0, l}
		name := cmp.Or(a[own], a[shared], timestamp.ReplaceAllString(l, "<time>")) // the last is the server's
		a[own], a[shared] = name, name
		return name
	})
}
