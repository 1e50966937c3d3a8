// Package owners separates the values that name the owner of a key from those that do not.
//
// A history has an alias for each value, named after the client that first wrote it. If every client writes "1",
// as a marker or as a count of its holds, that alias looks like the token of one of them.
package owners

import (
	"github.com/holdfast-io/holdfast/checker/facts"
)

// Shared returns the aliases that several clients have written in acquires that succeeded. The token of a waiter,
// which a release writes to hand the lock over, is not among them.
func Shared(f *facts.Facts) map[string]bool {
	shared, writer := map[string]bool{}, map[string]string{}
	for _, a := range f.Holds() {
		for _, t := range f.Keys.During(a) {
			if !t.Made() || !t.Writes() || t.Before != "" {
				continue
			}
			if first, ok := writer[t.Owner]; ok && first != a.Client {
				shared[t.Owner] = true
			}
			writer[t.Owner] = a.Client
		}
	}
	return shared
}

// IsDoubtful reports whether a command has created keys with different values at once, and no grant shows that
// this one is the token.
func IsDoubtful(f *facts.Facts, t *facts.Touch) bool {
	for _, a := range f.Holds() {
		if a.Alias == t.Owner {
			return false
		}
	}
	for _, other := range f.Keys.ByClient[t.Client] {
		if other.T == t.T && other.Node == t.Node && other.Made() && other.Owner != t.Owner {
			return true
		}
	}
	return false
}
