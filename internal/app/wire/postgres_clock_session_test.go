package wire

import (
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/world/framing"
)

// tickingClock makes all times distinct.
type tickingClock struct{ ticks time.Duration }

func (*tickingClock) NoteRealClock(string) {}

func (c *tickingClock) Tick(now time.Time) time.Time {
	defer func() { c.ticks += time.Microsecond }()
	return now.Add(c.ticks)
}

// loggedIn returns a session that is ready for its first query.
func loggedIn(t *testing.T) *postgresFramer {
	t.Helper()
	f := &postgresFramer{}
	f.UseClock(&tickingClock{})
	login := postgresTurns()
	if err := f.Request([]byte(login[0]), &framing.Output{}); err != nil {
		t.Fatal(err)
	}
	answer(t, f, pgKinds("R")+pg('K', "\x00\x00\x00\x01")+pg('Z', "I"))
	return f
}

// answer returns what a reply makes the framer send.
func answer(t *testing.T, f framing.Framer, reply string) framing.Output {
	t.Helper()
	var out framing.Output
	for rest := []byte(reply); len(rest) > 0; {
		var err error
		if rest, err = f.Reply(rest, &out); err != nil {
			t.Fatal(err)
		}
	}
	return out
}

func TestClockIsSetUnseenByTheClient(t *testing.T) {
	const sql = "SELECT now()"
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	request := []byte(pg('Q', sql+"\x00"))
	want := string(ownStatement(setClockSQL(now, now))) + pg('Q', replaceClock(sql, false).SQL+"\x00")
	for _, size := range []int{1, 7, len(request)} {
		f := loggedIn(t)
		if _, err := f.Reply([]byte(pg('C', "LISTEN\x00")), new(framing.Output)); err != nil {
			t.Fatal(err)
		}
		f.Arrive(now)
		var out framing.Output
		for piece := range slices.Chunk(request, size) {
			if err := f.Request(piece, &out); err != nil {
				t.Fatal(err)
			}
		}
		if string(out.ToServer) != want {
			t.Errorf("in pieces of %d, the server gets %q", size, out.ToServer)
		}
		if got := answer(t, f, pgKinds("12C33AZ")).ToClient; string(got) != pgKinds("A") || !f.Status().Expecting {
			t.Errorf("the client gets %q, want only the notification", got)
		}
		if got := answer(t, f, pgKinds("TDCZ")).ToClient; string(got) != pgKinds("TDCZ") || f.Status().Expecting {
			t.Errorf("the client gets %q, want the whole answer", got)
		}
	}
}

func TestEachBatchOfAPipelineGetsItsOwnTime(t *testing.T) {
	f := loggedIn(t)
	var out framing.Output
	batch, ready := pgKinds("BES"), pg('Z', "I")
	if err := f.Request([]byte(batch+batch), &out); err != nil {
		t.Fatal(err)
	}
	first := f.clock.transaction
	if want := string(ownStatement(setClockSQL(first, first))) + batch; string(out.ToServer) != want {
		t.Fatalf("the server gets %q, want only the first batch", out.ToServer)
	}
	out = answer(t, f, pgKinds("12C33")+ready+pgKinds("2C")+ready)
	second := f.clock.transaction
	if want := string(ownStatement(setClockSQL(second, second))) + batch; string(out.ToServer) != want {
		t.Errorf("the server gets %q, want the second batch", out.ToServer)
	}
	if !second.After(first) || !f.Status().Expecting {
		t.Errorf("the times are %v and %v; more is expected: %v", first, second, f.Status().Expecting)
	}
}
