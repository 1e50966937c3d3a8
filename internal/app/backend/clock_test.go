package backend

import (
	"context"
	"errors"
	"slices"
	"strings"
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

func TestClockIsVirtualFromAComparisonToAnObstacle(t *testing.T) {
	for name, c := range map[string]struct {
		obstacle error
		// want has the clock of each run. Only the second run has a comparison.
		want string
	}{
		"clean":    {nil, "real real virtual virtual virtual"},
		"obstacle": {errors.New("a default"), "real real virtual real real"},
	} {
		var clock virtualClock
		var got []string
		inspections := 0
		inspect := func(context.Context, Server, time.Time) error {
			inspections++
			return c.obstacle
		}
		for run := range 5 {
			isVirtual := loggedIn(t, &clock).clock != nil
			got = append(got, map[bool]string{true: "virtual", false: "real"}[isVirtual])
			if hasChanged := clock.review(t.Context(), run == 1, inspect); hasChanged != (clock.isOn != isVirtual) {
				t.Errorf("%s: run %d reports a change: %v", name, run, hasChanged)
			}
		}
		if strings.Join(got, " ") != c.want || inspections != 1 {
			t.Errorf("%s: got %v with %d inspections, want %s with one", name, got, inspections, c.want)
		}
	}
}
