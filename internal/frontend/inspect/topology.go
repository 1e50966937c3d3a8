package inspect

import (
	"slices"
	"strings"
)

// movedTo returns the address to which a node of a Redis Cluster redirects, or "".
func movedTo(err error) string {
	if err == nil {
		return ""
	}
	if words := strings.Fields(err.Error()); len(words) == 3 && (words[0] == "MOVED" || words[0] == "ASK") {
		return words[2]
	}
	return ""
}

// voters returns the nodes that are responsible for the key. Replicas count only if there are no others.
func (f Finding) voters() []State {
	responsible := slices.DeleteFunc(slices.Clone(f.Nodes), func(s State) bool { return s.MovedTo != "" })
	if primaries := slices.DeleteFunc(slices.Clone(responsible), func(s State) bool { return s.Replica }); len(primaries) > 0 {
		return primaries
	}
	return responsible
}

// Elsewhere reports whether all nodes redirect to one that was not asked.
func (f Finding) Elsewhere() bool { return len(f.Nodes) > 0 && len(f.voters()) == 0 }
