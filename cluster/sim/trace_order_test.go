package sim

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/history"
)

// A script touches two keys, and its first event triggers a flush.
func TestFaultFollowsAllEventsOfItsCommand(t *testing.T) {
	onNode := func(client, cmd, key string) event {
		return event{Server: history.Server{Node: "n1", Client: client, Cmd: cmd, Key: key}}
	}
	w := &World{emitting: map[string]*[]event{}}
	var got []string
	w.cfg.OnServer = func(s *history.Server) {
		got = append(got, s.Cmd+" "+s.Key)
		if len(got) == 1 {
			w.emit([]event{onNode("", "lost", "second")})
		}
	}
	w.emit([]event{onNode("c1", "EVAL", "first"), onNode("c1", "EVAL", "second")})
	if want := []string{"EVAL first", "EVAL second", "lost second"}; !slices.Equal(got, want) {
		t.Errorf("the trace is %q, want %q", got, want)
	}
}
