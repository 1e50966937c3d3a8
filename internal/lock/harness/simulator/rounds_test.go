package simulator

import (
	"testing"

	"github.com/holdfast-io/holdfast/core/history"
)

func TestRoundsFollowTheClients(t *testing.T) {
	r, clients := newRounds(), []string{"c1", "c2"}
	r.finish("c2")
	for _, step := range []struct {
		f                   string
		kind                history.Type
		inProgress, areOver bool
	}{
		{history.Acquire, history.Invoke, true, false},
		{history.Acquire, history.Fail, false, false},
		{history.Acquire, history.Invoke, true, false},
		{history.Acquire, history.OK, true, false},
		{history.Release, history.Invoke, true, false},
		{history.Release, history.Info, false, false},
		{history.Acquire, history.Invoke, true, false},
		{history.Crash, history.Note, false, true},
	} {
		r.observe(history.Event{Op: &history.Op{Client: "c1", Acq: 1, F: step.f, Type: step.kind}})
		if r.inProgress() != step.inProgress || r.areOver(clients) != step.areOver {
			t.Fatalf("after %+v: in progress: %v, over: %v", step, r.inProgress(), r.areOver(clients))
		}
	}
}
