package runner

import (
	"cmp"
	"fmt"
	"strings"
)

// aliases names times and random tokens by where they come from, so that equal states of different
// runs look equal. Each worker has its own names, because two workers can send the same time.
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
	n, varying := 0, timestamp
	if onLock {
		varying = literal
	}
	for _, words := range commands {
		if strings.HasPrefix(words[0], "EVAL") { // a script's source and its digest are the same to Redis
			words = words[min(2, len(words)):]
		}
		for _, l := range varying.FindAllString(strings.Join(words, " "), -1) {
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
		// A time without a name comes from the server.
		name := cmp.Or(a[own], a[shared], timestamp.ReplaceAllString(l, "<time>"))
		a[own], a[shared] = name, name
		return name
	})
}
