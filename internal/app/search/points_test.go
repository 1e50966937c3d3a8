package search

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Each run has more points than the first phase takes. They are named by their source lines.
func TestPointsNearTheWorkAdvance(t *testing.T) {
	var reads strings.Builder
	for i := range maxNear {
		fmt.Fprintf(&reads, "0.%d w1 GET setting -> 1  app.py:%[1]d\n", 100+i)
	}
	unchanged := []string{"app.py:1", "app.py:100", "app.py:101"}
	for _, c := range []struct {
		why, before, after string
		want               []string
	}{
		{"nothing uses the invariant's data", "", "", unchanged},
		{
			"the work is in the first phase already", "0.002 w1 DECR stock -> 4  app.py:2\n", "",
			[]string{"app.py:1", "app.py:2", "app.py:100"},
		},
		{
			"the work advances, and the broker's next request does not", "",
			"1.000 w2 DECR stock -> 4  app.py:2\n1.001 w2 LPUSH heartbeats x -> 1\n",
			[]string{"app.py:2", "app.py:1", "app.py:100"},
		},
	} {
		o := examineRun(t, "workload: endless\nchecks: stock", acquireStep+c.before+reads.String()+releaseStep+c.after)
		var points []point
		for i := range o.Events {
			if o.Events[i].IsRequest() {
				points = append(points, point{Facts: o.facts, event: i})
			}
		}
		near, far := splitPoints(points)
		var got []string
		for _, p := range near[:len(c.want)] {
			got = append(got, p.request().Line)
		}
		isBrokers := func(p point) bool { return p.remoteness() == inBroker }
		if !slices.Equal(got, c.want) || len(far) == 0 || slices.ContainsFunc(near, isBrokers) {
			t.Errorf("%s: the first phase is %q, want it to begin at %q", c.why, describePoints("near", near), c.want)
		}
	}
}

func TestStartupOfAReplicaThatGetsNoRequest(t *testing.T) {
	const steps = "0.001 w1 SET schema 2 -> OK  app.py:5\n0.002 w1 GET schema -> 2  app.py:6\n0.003 w1 exits 1"
	o := examineRun(t, "", steps)
	if last := lastStartupWrite(o.Trace); last < 0 || o.Events[last].Line != "app.py:5" {
		t.Errorf("the last write is event %d, want the SET", last)
	}
}

func TestTwinOfALatePauseHasTheSameRequests(t *testing.T) {
	pause := func(kind plan.Kind, arrival time.Duration, commands ...int) plan.Plan {
		return plan.Plan{
			Starts: []time.Duration{0, arrival}, Commands: commands, Stop: time.Minute,
			Faults: []plan.Fault{{Kind: kind, Worker: 1, Request: 1, For: 9 * time.Second}},
		}
	}
	same, other := pause(plan.PauseBefore, 6*time.Second, 1, 1), pause(plan.PauseBefore, 6*time.Second, 1, 2)
	earlier := pause(plan.PauseAfter, 6*time.Second, 1, 1)
	l := &latePauses{twins: map[string]twin{}}
	l.pair([]plan.Plan{same, other}, []plan.Plan{earlier}, &trace.Event{})
	if len(l.twins) != 1 || l.twins[same.String()].name != earlier.String() {
		t.Errorf("got the twins %v, want one for %s and none for %s", l.twins, same, other)
	}
}
