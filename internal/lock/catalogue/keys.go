package catalogue

import (
	"strings"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
)

// base returns the name of the lock that a variant derives from: basic for basic+fence.
func base(name string) string {
	name, _, _ = strings.Cut(name, "+")
	return name
}

// KnownKeys lists the keys of [All], [Advanced] and [ThirdParty]. A shared key is listed once, under
// the simplest lock that uses it.
func KnownKeys(name string) []impl.Key {
	var keys []impl.Key
	seen := map[string]bool{}
	for _, e := range append(append(own.All(), own.Advanced()...), ThirdParty()...) {
		for _, k := range e.Keys(name) {
			if !seen[k.Name] {
				seen[k.Name] = true
				k.Lock = base(k.Lock)
				keys = append(keys, k)
			}
		}
	}
	return keys
}
