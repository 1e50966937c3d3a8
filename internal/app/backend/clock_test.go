package backend

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// loggedIn returns a session that is ready for its first query.
func loggedIn(t *testing.T, clock *virtualClock) *postgresFramer {
	t.Helper()
	f := &postgresFramer{}
	clock.attach(f)
	login := postgres()
	if err := f.request([]byte(login[0]), &output{}); err != nil {
		t.Fatal(err)
	}
	answer(t, f, pg("R")+pgMessage('K', "\x00\x00\x00\x01")+pgMessage('Z', "I"))
	return f
}

// answer returns what a reply makes the framer send.
func answer(t *testing.T, f framer, reply string) output {
	t.Helper()
	var out output
	for rest := []byte(reply); len(rest) > 0; {
		var err error
		if rest, err = f.reply(rest, &out); err != nil {
			t.Fatal(err)
		}
	}
	return out
}

func TestClockIsSetUnseenByTheClient(t *testing.T) {
	const sql = "SELECT now()"
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	request := []byte(pgMessage('Q', sql+"\x00"))
	want := string(ownStatement(wire.SetClock(now, now))) + pgMessage('Q', wire.ReplaceClock(sql, false).SQL+"\x00")
	for _, size := range []int{1, 7, len(request)} {
		f := loggedIn(t, &virtualClock{isOn: true})
		f.listens = true
		f.clock.arrive(now)
		var out output
		for piece := range slices.Chunk(request, size) {
			if err := f.request(piece, &out); err != nil {
				t.Fatal(err)
			}
		}
		if string(out.toServer) != want {
			t.Errorf("in pieces of %d, the server gets %q", size, out.toServer)
		}
		if got := answer(t, f, pg("12C33AZ")).toClient; string(got) != pg("A") || !f.status().expecting {
			t.Errorf("the client gets %q, want only the notification", got)
		}
		if got := answer(t, f, pg("TDCZ")).toClient; string(got) != pg("TDCZ") || f.status().expecting {
			t.Errorf("the client gets %q, want the whole answer", got)
		}
	}
}

func TestEachBatchOfAPipelineGetsItsOwnTime(t *testing.T) {
	f := loggedIn(t, &virtualClock{isOn: true})
	var out output
	batch, ready := pg("BES"), pgMessage('Z', "I")
	if err := f.request([]byte(batch+batch), &out); err != nil {
		t.Fatal(err)
	}
	first := f.clock.transaction
	if want := string(ownStatement(wire.SetClock(first, first))) + batch; string(out.toServer) != want {
		t.Fatalf("the server gets %q, want only the first batch", out.toServer)
	}
	out = answer(t, f, pg("12C33")+ready+pg("2C")+ready)
	second := f.clock.transaction
	if want := string(ownStatement(wire.SetClock(second, second))) + batch; string(out.toServer) != want {
		t.Errorf("the server gets %q, want the second batch", out.toServer)
	}
	if !second.After(first) || !f.status().expecting {
		t.Errorf("the times are %v and %v; more is expected: %v", first, second, f.status().expecting)
	}
}

// fakeInspector counts how often it looks for the real time.
type fakeInspector struct {
	obstacle       error
	schemaCompares bool
	count          int
}

func (f *fakeInspector) comparesClock(Server) bool { return f.schemaCompares }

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
			hasClock := loggedIn(t, &clock).clock != nil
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

func TestClockIsFrozenDuringStops(t *testing.T) {
	zero := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	var clock virtualClock
	clock.stop(zero.Add(10*time.Second), 10*time.Second)
	clock.stop(zero.Add(15*time.Second), 10*time.Second)
	for _, c := range [][2]time.Duration{{5, 5}, {12, 10}, {24, 10}, {30, 15}} {
		if got := clock.tick(zero.Add(c[0] * time.Second)).Sub(zero).Round(time.Second); got != c[1]*time.Second {
			t.Errorf("after %d s the clock shows %v, want %d s", c[0], got, c[1])
		}
	}
}
