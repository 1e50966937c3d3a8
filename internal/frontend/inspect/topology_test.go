package inspect

import (
	"testing"
	"time"
)

func TestClusterNodesAndReplicasHaveNoVote(t *testing.T) {
	all, servers := nodes(t, 3)
	if err := servers[0].Set("k", "a"); err != nil {
		t.Fatal(err)
	}
	servers[0].SetTTL("k", time.Second)
	for _, s := range servers[1:] {
		s.SetError("MOVED 9244 127.0.0.1:7001")
	}
	sentence := func(f Finding) string { return f.Sentence(func(s string) string { return s }) }
	for want, asked := range map[string][]Node{"held by a, 1s": all[:3], "its slot is on 127.0.0.1:7001: add that node to --redis": all[1:3]} {
		found, err := Look(t.Context(), asked, []Key{{Name: "k", Role: Lock}}, time.Minute)
		if err != nil || sentence(found[0]) != want {
			t.Errorf("got %+v, %v, want %q", found, err, want)
		}
	}
	held := State{Type: "string", PTTL: 1000, Members: []Member{{Token: "a"}}}
	replica := held
	replica.Replica = true
	if got := sentence(Finding{Role: Lock, Nodes: []State{held, replica}}); got != "held by a, 1s" {
		t.Errorf("a primary and its replica: %q", got)
	}
}
