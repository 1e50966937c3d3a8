package sim

import (
	"hash/fnv"
	"testing"
)

// The history of every seed depends on this hash.
func TestFNV1a(t *testing.T) {
	for _, s := range []string{"", "c1>n1>1", "\xff\x00 lock"} {
		want := fnv.New64a()
		_, _ = want.Write([]byte(s)) // never fails
		if got := fnv1a(s); got != want.Sum64() {
			t.Errorf("%q: %x, want %x", s, got, want.Sum64())
		}
	}
}
