package facts

import (
	"fmt"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestAHoldNeedsAMajority(t *testing.T) {
	key := trace.Key{Name: "lock", Pattern: "lock"}
	on := func(server, token string, from, to time.Duration) *Hold {
		location := trace.Location{Server: server, Key: key}
		return &Hold{Location: location, Worker: 1, firstToken: token, From: from, To: to}
	}
	// Redis reports an expiry only at the next request for the key.
	unnoticed := on("a", "x", 1, trace.Forever)
	unnoticed.Leases = []Lease{{1, 2}}
	known := map[string]Lock{"lock": {Quorum: Quorum{Servers: []string{"a", "b", "c"}, SharedToken: true}}}
	for name, c := range map[string]struct {
		grants   []*Hold
		holds    string
		minority int
	}{
		"all servers":          {[]*Hold{on("a", "x", 1, 7), on("b", "x", 2, 8), on("c", "x", 3, 9)}, "[2,8]", 0},
		"a bare majority":      {[]*Hold{on("a", "x", 1, 7), on("b", "x", 2, 8)}, "[2,7]", 0},
		"one server loses it":  {[]*Hold{on("a", "x", 1, 4), on("b", "x", 2, 8), on("c", "x", 3, 9)}, "[2,8]", 0},
		"one after the other":  {[]*Hold{on("a", "x", 1, 2), on("b", "x", 3, 8)}, "", 2},
		"an unnoticed expiry":  {[]*Hold{unnoticed, on("b", "x", 3, 8)}, "", 2},
		"two attempts":         {[]*Hold{on("a", "x", 1, 7), on("b", "y", 2, 8)}, "", 2},
		"a majority with gaps": {[]*Hold{on("a", "x", 1, 9), on("b", "x", 2, 3), on("c", "x", 5, 6)}, "[2,3][5,6]", 0},
	} {
		f, holds := &Facts{Profile: &Profile{Locks: known}, Holds: c.grants}, ""
		f.joinQuorums()
		for _, h := range f.Holds {
			holds += fmt.Sprintf("[%d,%d]", h.From, h.To)
		}
		if holds != c.holds || len(f.Minority) != c.minority {
			t.Errorf("%s: holds %q and %d other grants, want %q and %d",
				name, holds, len(f.Minority), c.holds, c.minority)
		}
	}
}
