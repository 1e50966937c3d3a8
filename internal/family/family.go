// Package family groups the kinds of fault into the families that a user selects with --nemesis, and that
// reports count and color.
package family

import "slices"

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
}

// Random returns the families of the random nemesis, in the order of reports.
func Random() []Family { return []Family{Partition, Failover, Clock, Pause, Kill, Slow} }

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
