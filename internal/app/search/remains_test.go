package search

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

// The steps of a holder, for the runs that tests put together.
const (
	acquireStep = "0.001 w1 SET lock t1 NX PX 5000 -> OK  app.py:1\n"
	releaseStep = "0.900 w1 EVALSHA lock t1 -> 1  app.py:999  => lock gone\n"
)

func readProgram(t *testing.T, text string) *textcase.Program {
	t.Helper()
	p, err := textcase.ReadProgram(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// examineRun reads a run of a program that has the given properties and takes one lock.
func examineRun(t *testing.T, properties, steps string) *outcome {
	t.Helper()
	p := readProgram(t, properties+"\n-- alone\n"+acquireStep+"0.002 w1 DECR stock -> 4  app.py:2\n"+releaseStep)
	run, err := p.ReadRun(steps)
	if err != nil {
		t.Fatal(err)
	}
	return &outcome{Trace: run, facts: p.Examine(run)}
}

// Each fault whose remains are unknown gets probes of its own.
func TestWhenRemainsOfAJobAreKnown(t *testing.T) {
	const refused = "0.002 w2 SET lock t2 NX PX 5000 -> nil\n"
	const queued = "0.002 w2 EVALSHA lock t2; SET lock t2 NX PX 5000 -> nil; nil\n"
	for _, c := range []struct {
		why, properties, rival string
		isKnown                bool
	}{
		{"the worker is alone", "", "", true},
		{"a rival is refused", "", refused, true},
		{"a refused rival's script may have queued it", "", queued, false},
		{"the events may be those of another request to the replica", "shared: true\n", "", false},
		{"the replica gets a second request", "revisited: true\n", "", false},
	} {
		o := examineRun(t, "", c.properties+acquireStep+c.rival+"0.003 w1 DECR stock -> 4\n0.003 w1 FAULT crashed")
		if got := (job{}).remains(o) != 0; got != c.isKnown {
			t.Errorf("%s: the remains are known: %t, want %t", c.why, got, c.isKnown)
		}
	}
}

func TestRemainsBesideABroker(t *testing.T) {
	const heartbeat, sale = " w1 LPUSH heartbeats x -> 1\n", " w1 DECR stock -> 4  app.py:2\n"
	crashAfter := func(steps string) remains {
		o := examineRun(t, "workload: endless", acquireStep+steps+"0.003 w1 FAULT crashed")
		o.plan.Faults = []plan.Fault{{Kind: plan.Crash, Worker: 1, Request: o.Events[o.LastFault().Event].Request}}
		return endless{}.remains(o)
	}
	if plain := crashAfter("0.003" + sale); plain == 0 || crashAfter("0.002"+heartbeat+"0.003"+sale) != plain {
		t.Error("a heartbeat before the sale changes what a crash at the sale leaves")
	}
	if crashAfter("0.002"+sale+"0.003"+heartbeat) != 0 {
		t.Error("a crash at a request of the broker has known remains, although those omit the broker's state")
	}
}
