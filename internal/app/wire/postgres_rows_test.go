package wire

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func pgReport(report string) string {
	return pg('N', "C"+RowNoticeCode+"\x00M"+base64.StdEncoding.EncodeToString([]byte(report))+"\x00\x00")
}

const insertedRow = `{"table": "t", "change": "INSERT", "key": ["id"], "old": null, "new": {"id": 7, "a": "x"}}`

// exchangeRows sends and receives bytes in pieces. It returns the replies, and what the client gets.
func exchangeRows(d RowDecoder, sent, received string, size int) (replies []Reply, passed string) {
	send(d, sent, size)
	for _, piece := range pieces(received, size) {
		replies = append(replies, d.Replies(piece)...)
		passed += string(d.TakeForClient())
	}
	return replies, passed
}

func TestClientGetsEverythingButTheRows(t *testing.T) {
	for _, c := range postgresConversations {
		for _, size := range []int{1 << 20, 1, 3} {
			d := NewRowDecoder(Postgres)
			for i, turn := range c.turns {
				received := turn.received
				if start, ok := strings.CutSuffix(received, pgReady); ok {
					received = start + pgReport(insertedRow) + pgReady
				}
				if _, passed := exchangeRows(d, turn.sent, received, size); passed != turn.received {
					t.Errorf("%s, turn %d in pieces of %d: got %q, want %q", c.name, i, size, passed, turn.received)
				}
			}
		}
	}
}

func TestRowsOfAPipelineAreCommittedAtItsSync(t *testing.T) {
	d, row := NewRowDecoder(Postgres), pgReport(insertedRow)
	exchangeRows(d, pgLogin.sent, pgLogin.received, 1)
	inserted := pgBound + row + pgDone("INSERT 0 1")
	first, _ := exchangeRows(d, pgParse("", "INSERT INTO t VALUES ($1)")+pgRun("")+pg('H', ""), pgParsed+inserted, 1)
	if len(first) != 1 || len(first[0].Rows) != 1 || first[0].Rows[0].Fate != trace.Uncommitted {
		t.Fatalf("before the Sync: %+v", first)
	}
	// The last row is that of a deferred trigger.
	rest, _ := exchangeRows(d, pgRun("")+pgRun("")+pgSync, pgBound+pgDone("INSERT 0 0")+inserted+row+pgReady, 1)
	if len(rest) != 2 || !rest[0].NoEffect || len(rest[1].Rows) != 2 || first[0].Rows[0].Fate != trace.Committed {
		t.Errorf("after the Sync: %+v, and the first row is %q", rest, first[0].Rows[0].Fate)
	}
}

func TestTimesOfValues(t *testing.T) {
	second := trace.Epoch.UnixMilli() + 1000
	for value, want := range map[string]int64{
		`"2026-01-01T00:00:01+00:00"`: second, `"2026-01-01T01:00:01.25+01:00"`: second + 250,
		`"2026-01-01T00:00:01"`: second, `"1970-01-01T00:00:00+00:00"`: 1, `"-infinity"`: 1,
		`"infinity"`: 253402214400000, `"2026-01-01"`: 0,
		`1767225601`: second, `1767225601.5`: second + 500, `1767225601000`: second, `"1767225601000"`: second,
		`1767225601000000`: second, `1767225601000000000`: second, `1000000000`: 0, `"NaN"`: 0,
	} {
		if got := parseValue("a", []byte(value)).Time; got != want {
			t.Errorf("%s: got %d, want %d", value, got, want)
		}
	}
	east, utc := []byte(`"2026-01-01T01:00:00+01:00"`), []byte(`"2026-01-01T00:00:00+00:00"`)
	if parseValue("a", east) != parseValue("a", utc) {
		t.Error("the session's time zone changes a value")
	}
}

func TestWideRowKeepsItsChangesAndTimes(t *testing.T) {
	var before, after []string
	for i := range 3 * trace.MaxColumns {
		before, after = append(before, fmt.Sprintf(`"c%d": 1`, i)), append(after, fmt.Sprintf(`"c%d": %d`, i, 1+i%2))
	}
	report := rowReport{Table: "t", Change: "UPDATE"}
	report.Old = []byte("{" + strings.Join(before, ",") + `, "until": null}`)
	report.New = []byte("{" + strings.Join(after, ",") + `, "until": "infinity"}`)
	columns := report.row().Columns
	hasUnchanged := slices.ContainsFunc(columns, func(c Column) bool { return c.Old == c.New })
	if len(columns) != trace.MaxColumns || hasUnchanged || columns[len(columns)-1].Name != "until" {
		t.Errorf("got %+v", columns)
	}
}

// FuzzRowDecoder answers a query with any report, followed by any bytes.
func FuzzRowDecoder(f *testing.F) {
	f.Add("INSERT INTO t VALUES (7)", insertedRow, pgDone("INSERT 0 1")+pgReady)
	f.Add("SAVEPOINT a; ROLLBACK TO a", `{"incomplete": true}`, pgDone("SAVEPOINT")+pgDone("ROLLBACK")+pgError("no"))
	f.Add("DO 1", `{"table": "t", "new": [1], "old": {"a":`, pgDone("RELEASE")+pgReady)
	f.Fuzz(func(t *testing.T, query, report, received string) {
		d := NewRowDecoder(Postgres)
		exchangeRows(d, pgLogin.sent, pgLogin.received, 1<<20)
		replies, passed := exchangeRows(d, pgQuery(query), pgReport(report)+received, 7)
		if len(passed) > len(received) {
			t.Errorf("the client got %q of %q", passed, received)
		}
		for _, reply := range replies {
			for _, row := range reply.Rows {
				wantPrintable(t, row.Shown.Render(unchanged))
			}
		}
	})
}
