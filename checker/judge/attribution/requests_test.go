package attribution

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
)

func TestALostMessageEndsOnlyTheSessionThatHoldsTheLock(t *testing.T) {
	const second = int64(time.Second)
	acquire := func(at int64, kind history.Type) history.Event {
		return history.Event{T: at, Op: &history.Op{Client: "c1", F: history.Acquire, Type: kind, Lock: "l", Acq: 1}}
	}
	selects := func(at int64) history.Event {
		return history.Event{T: at, Request: &history.Request{Client: "c1", Node: "n1", Name: "SELECT"}}
	}
	for _, c := range []struct {
		deed, what string
		want       bool
	}{
		{"lose-reply", "the reply of SELECT 1 from c1 to n1 is lost", false}, // the acquire has connected again
		{"lose-reply", "the reply of SELECT 3 from c1 to n1 is lost", true},
		{"delay-reply", "the reply of SELECT 3 from c1 to n1 comes 1s late", false},
	} {
		strike := history.Nemesis{Fault: "strike", Phase: history.Start, On: []string{"c1->n1"}}
		strike.Deed, strike.What = c.deed, c.what
		f := facts.Gather(&history.History{
			Header: history.Header{World: "sim", Topology: "postgres", Nodes: 1, Clients: 1, TTL: 10 * time.Second},
			Events: []history.Event{
				{Nemesis: &strike}, acquire(0, history.Invoke), selects(1), selects(second),
				acquire(2*second, history.OK), selects(3 * second), selects(6 * second),
			},
		})
		if got := New(f).BrokenConnection(f.ByAcq[1], 5*second) != nil; got != c.want {
			t.Errorf("%s: the session has ended: %t, want %t", c.what, got, c.want)
		}
	}
}
