// Package family groups the kinds of fault into the families that a user selects with --nemesis, and that
// reports count and color.
package family

import (
	"slices"
	"strings"
)

// Family is a group of related kinds of fault.
type Family string

// The families. The random nemesis draws from all but Other.
const (
	Partition Family = "partition"
	Failover  Family = "failover"
	Clock     Family = "clock"
	Pause     Family = "pause"
	Kill      Family = "kill"
	Slow      Family = "slow"
	Message   Family = "message"
	Error     Family = "error"
	Cancel    Family = "cancel"
	Other     Family = "other"
)

// kinds lists the kinds of fault in each family, by their names in a history.
var kinds = map[Family][]string{
	Partition: {"partition", "cut", "disconnect"},
	Failover:  {"failover", "promotion", "migrate"},
	Clock:     {"clock", "client-clock"},
	Pause:     {"pause", "stall"},
	Kill:      {"kill", "crash"},
	Slow:      {"delay"},
	Message:   {"strike", "lose-reply"},
	Error:     {"error-reply", "flush", "evict"},
	Cancel:    {"cancel", "cancel-release", "shutdown"},
}

// Random returns the families of the random nemesis, in the order of reports.
func Random() []Family {
	return []Family{Partition, Failover, Clock, Pause, Kill, Slow, Message, Error, Cancel}
}

// All returns every family, in the order of reports.
func All() []Family { return append(Random(), Other) }

// Of returns the family of a kind of fault.
func Of(kind string) Family {
	for _, f := range Random() {
		if slices.Contains(kinds[f], kind) {
			return f
		}
	}
	return Other
}

// all is the word that selects every family of the random nemesis.
const all = "all"

// Words returns the words that select families.
func Words() (words []string) {
	for _, f := range Random() {
		words = append(words, string(f))
	}
	return append(words, all)
}

// Named returns the families that words select, in the order of reports. No word selects all.
func Named(words []string) []Family {
	if len(words) == 0 || slices.Contains(words, all) {
		return Random()
	}
	return slices.DeleteFunc(Random(), func(f Family) bool { return !slices.Contains(words, string(f)) })
}

// Join returns the names of families, separated by commas.
func Join(families []Family) string {
	var names []string
	for _, f := range families {
		names = append(names, string(f))
	}
	return strings.Join(names, ",")
}
