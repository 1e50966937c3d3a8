package app

import (
	"fmt"
	"testing"
	"time"
)

func TestAHoldNeedsAMajority(t *testing.T) {
	grant := func(server, token string, from, to time.Duration) *hold {
		return &hold{key: "lock", worker: 1, server: server, firstToken: token, from: from, to: to}
	}
	known := map[string]Lock{"lock": {Quorum: Quorum{Servers: []string{"a", "b", "c"}, SharedToken: true}}}
	for name, c := range map[string]struct {
		grants   []*hold
		holds    string
		minority int
	}{
		"all servers":          {[]*hold{grant("a", "x", 1, 7), grant("b", "x", 2, 8), grant("c", "x", 3, 9)}, "[2,8]", 0},
		"a bare majority":      {[]*hold{grant("a", "x", 1, 7), grant("b", "x", 2, 8)}, "[2,7]", 0},
		"one server loses it":  {[]*hold{grant("a", "x", 1, 4), grant("b", "x", 2, 8), grant("c", "x", 3, 9)}, "[2,8]", 0},
		"one after the other":  {[]*hold{grant("a", "x", 1, 2), grant("b", "x", 3, 8)}, "", 2},
		"two attempts":         {[]*hold{grant("a", "x", 1, 7), grant("b", "y", 2, 8)}, "", 2},
		"a majority with gaps": {[]*hold{grant("a", "x", 1, 9), grant("b", "x", 2, 3), grant("c", "x", 5, 6)}, "[2,3][5,6]", 0},
	} {
		l, holds := &locks{holds: c.grants}, ""
		l.joinQuorums(known)
		for _, h := range l.holds {
			holds += fmt.Sprintf("[%d,%d]", h.from, h.to)
		}
		if holds != c.holds || len(l.minority) != c.minority {
			t.Errorf("%s: holds %q and %d other grants, want %q and %d", name, holds, len(l.minority), c.holds, c.minority)
		}
	}
}
