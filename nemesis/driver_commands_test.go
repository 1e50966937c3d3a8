package nemesis

import (
	"testing"
	"testing/synctest"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
)

type fakeCommandSource struct {
	*fake
	observe func(history.Event)
}

func (s *fakeCommandSource) WatchCommands(observe func(history.Event)) { s.observe = observe }

// On real servers each command is seen twice: in its proxy, and later in the trace.
func TestACommandSourceReplacesTheTrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &fakeCommandSource{fake: newFake(cluster.Single, 1, 3)}
		plan := Plan{{When: Trigger{Command: AnyCommand, Nth: 2}, Fault: Pause{Client: "caller"}}}
		d := NewDriver(plan, c, ttl, c.record)
		d.Start()
		set := history.Event{Server: &history.Server{Client: "c2", Node: "n1", Cmd: "SET"}}
		c.observe(set)
		d.Observe(set)
		same(t, "after one command", c.log())
		c.observe(set)
		same(t, "after two", c.log(), "0s pause c2")
	})
}
