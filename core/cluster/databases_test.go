package cluster

import "testing"

// With two clients in two databases, either may be the first on a given node.
func TestKeyNames(t *testing.T) {
	var names KeyNames
	for _, asked := range []struct {
		db   int
		want string
	}{{3, "lock"}, {0, "lock (database 0)"}, {3, "lock"}} {
		if got := names.Of(asked.db, "lock"); got != asked.want {
			t.Errorf("lock in database %d is %q, want %q", asked.db, got, asked.want)
		}
	}
}
