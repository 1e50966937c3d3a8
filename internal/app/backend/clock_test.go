package backend

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wire"
	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// fakeSession is the framer of a session that has logged in.
type fakeSession struct {
	wire.ClockedFramer
	clock wire.Clock
}

func (f *fakeSession) UseClock(c wire.Clock) { f.clock = c }
func (*fakeSession) Status() framing.Status  { return framing.Status{Session: 1} }

// fakeInspector counts how often it looks for the real time.
type fakeInspector struct {
	obstacle       error
	schemaCompares bool
	count          int
}

func (f *fakeInspector) definitions(Server) []definition {
	if !f.schemaCompares {
		return nil
	}
	return []definition{{name: "DUE", text: "SELECT FROM jobs WHERE run_at < now()"}}
}

func (f *fakeInspector) findRealTime(Server, time.Time) error {
	f.count++
	return f.obstacle
}

func TestClockIsVirtualFromAComparisonToAnObstacle(t *testing.T) {
	for name, c := range map[string]struct {
		inspector fakeInspector
		// want is true for each run whose clock is virtual. Only the second run's queries have a comparison.
		want []bool
	}{
		"clean":    {fakeInspector{}, []bool{false, false, true, true}},
		"obstacle": {fakeInspector{obstacle: errors.New("a default")}, []bool{false, false, true, false}},
		"function": {fakeInspector{schemaCompares: true}, []bool{false, true, true, true}},
	} {
		var clock virtualClock
		var got []bool
		for run := range c.want {
			var session fakeSession
			clock.attach(Server{Protocol: wire.Postgres}, &session)
			hasClock := session.clock != nil
			got = append(got, hasClock)
			isVirtual, hasChanged, _ := clock.review(run == 1, &c.inspector)
			if isVirtual != hasClock || hasChanged != (clock.isOn != hasClock) {
				t.Errorf("%s, run %d: virtual: %v, changed: %v", name, run, isVirtual, hasChanged)
			}
		}
		if !slices.Equal(got, c.want) || c.inspector.count != 1 {
			t.Errorf("%s: got %v with %d inspections, want %v with one", name, got, c.inspector.count, c.want)
		}
	}
}
