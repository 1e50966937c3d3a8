package pauses

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

const hourOfTwo = "2 in 1h0m0s, longest 14s"

// twoRows is a table with a pause of 14s at one time and a short one at another.
func twoRows(column, first, second string) string {
	return fmt.Sprintf("%s,pause_ms\n%q,14000\n%q,20\n", column, first, second)
}

var tableCases = []readCase{
	{"Unix seconds", twoRows("timestamp", "1772323200", "1772326800"), hourOfTwo},
	{"Unix milliseconds", twoRows("timestamp", "1772323200000", "1772326800000"), hourOfTwo},
	{"Unix microseconds", twoRows("time", "1772323200000000", "1772326800000000"), hourOfTwo},
	{"Unix nanoseconds", twoRows("ts", "1772323200000000000", "1772326800000000000"), hourOfTwo},
	{"Unix time with its unit", twoRows("epoch_ms", "1772323200000", "1772326800000"), hourOfTwo},
	{"Unix time with a wrong unit", twoRows("time_s", "1772323200000", "1772326800000"), "error: does not fit its column"},
	{"Unix time and a zero", twoRows("time", "1772323200", "0"), "error: line 3: the time 0 is not Unix time"},
	{"rounded Unix time", twoRows("time", "1.77232E+12", "1.77233E+12"), "error: has been rounded"},
	{"dates without a zone", twoRows("time", "2026-03-01 10:00:00", "2026-03-01 11:00"), hourOfTwo},
	{"different offsets", twoRows("time", "2026-03-01 15:30:00 +0530", "2026-03-01 06:00:00,000-05"), hourOfTwo},
	{"UTC and no zone", twoRows("time", "2026-03-01 10:00:00 +0000 UTC", "2026-03-01T11:00:00"), hourOfTwo},
	{"an offset and no zone", twoRows("time", "2026-03-01T10:00:00+09:00", "2026-03-01T11:00:00"), "error: mix time zones"},
	{"twelve-hour clock", twoRows("time", "3/1/2026 11:30 AM", "3/1/2026 12:30 PM"), hourOfTwo},
	{"month names", twoRows("time", "Mar 1, 2026 @ 10:00:00.000", "01-Mar-2026 11:00:00"), hourOfTwo},
	{"day first", twoRows("time", "12/03/2026 23:30", "13/03/2026 00:30"), hourOfTwo},
	{"day or month first", twoRows("time", "01/03/2026 23:30", "02/03/2026 00:30"), "error: day and month"},
	{"the zero date", twoRows("time", "1970-01-01T00:00:00Z", "2026-03-01T11:00:00Z"), "error: line 2: the date is before 1990"},
	{"day numbers", twoRows("date", "46082.5", "46082.5416666667"), hourOfTwo},
	{"day numbers or seconds", twoRows("time", "46082.5", "46083.5"), "error: time_s or time_days"},
	{"round times beside milliseconds", twoRows("uptime", "5000", "605000"), "error: name the column uptime_s or uptime_ms"},
	{"six weeks or an hour", twoRows("timestamp", "5017", "3605123"), "error: name the column timestamp_s or timestamp_ms"},
	{"two years or a day", "time,pause_s\n0.5,14\n63072001.5,1\n", "error: name the column time_s or time_ms"},
	{"named milliseconds", twoRows("timestamp_ms", "5000", "3605000"), hourOfTwo},
	{"a month of seconds", twoRows("time", "17", "2592017"), "2 in 720h0m0s, longest 14s"},
	{"newest first", twoRows("time", "2026-03-01T11:00:00Z", "2026-03-01T10:00:00Z"), hourOfTwo},
	{"unsorted", "time,pause_s\n0,14\n3600,1\n60,1\n3500,1\n", "4 in 1h0m0s, longest 14s"},
	{"date and time apart", "Date;Time;Pause [s]\n01.03.2026;23:30:00;14\n02.03.2026;00:30:00;0,5\n", hourOfTwo},
	{"time last", "pause_ms,uptime_s\n14000,0\n20,3600\n", hourOfTwo},
	{"other columns", "id,pause_type,durationMs,heap_mb,startTime\n1,full,14000,9,2026-03-01T10:00:00Z\n2,young,20,9,2026-03-01T11:00:00Z\n", hourOfTwo},
	{"a column that is no time", "heap_mb,pause_ms\n1,14000\n90000,20\n", "error: no time column"},
	{"two pause columns", "time,max_pause_ms,avg_pause_ms\n0,1,1\n", "error: could be the pause"},
	{"hosts", "time,host,pause_s\n0,a,14\n0,b,1\n3600,a,1\n3600,b,1\n", "4 in 2h0m0s, longest 14s"},
	{"one row per host", "time,host,pause_s\n1772323200,a,14\n1772326800,b,1\n", hourOfTwo},
	{"a title and a total", "GC pauses\nExported by ops,March\n\ntime,pause_s\n0,14\n3600,1\nTotal,15\n", hourOfTwo},
	{"a bad first row", "time,pause_s\n0,l4\n1,1\n3600,1\n", `error: line 2: cannot read "l4"`},
	{"a bad last row", "time,pause_s\n0,1\n3600,1\n3601,14x\n", "error: line 4"},
	{"another language", "zeit (s);dauer (ms)\n0,5;14.000\n3600,5;2,5\n", hourOfTwo},
	{"thousands", "time,pause_ms\n0,\"14,000\"\n3600,2.5\n", hourOfTwo},
	{"thousands or decimals", "time;pause_ms\n0;14.000\n3600;20\n", "error: line 2: \"14.000\" is ambiguous"},
	{"one column with decimal commas", "# observed 1h\npause_s\n14,0\n0,5\n", hourOfTwo},
	{"units in the cells", "# observed 1h\n12 ms\n\n14s\n", hourOfTwo},
	{"no header", "2026-03-01T10:00:00Z,14s\n2026-03-01T11:00:00Z,1s\n", hourOfTwo},
	{"concatenated measurements", "at_s,stall_ms\n5,14000\n# observed 30m\nat_s,stall_ms\n1,6\n# observed 30m\n", hourOfTwo},
	{"concatenated with byte-order marks",
		"at_s,stall_ms\n5,14000\n# observed 30m\n\ufeffat_s,stall_ms\n1,6\n# observed 30m\n", hourOfTwo},
	{"no pauses", "# observed 30d\nat_s,stall_ms\n", "0 in 720h0m0s, longest 0s"},
	{"no unit", "12ms\n13\n14\n", `error: line 2: "13" has no unit`},
	{"wrong unit", "pause_s\n1e9\n", "error: line 2: a duration of 1e+09 s"},
	{"untimed", "12ms\n13ms\n", "error: pass --observed 24h"},
	{"only a comment", "# nothing\n", "error: the file is empty"},
	{"other text", "hello\nworld\n", "error: no pauses found"},
}

func TestTables(t *testing.T) { checkRead(t, tableCases) }

// Neither the order of the rows nor the notation of their times changes the result, and
// tables of pauses and of holds agree.
func TestTimeCoveredIsIndependentOfNotation(t *testing.T) {
	notations := []func(time.Time) any{
		func(at time.Time) any { return at.Unix() },
		func(at time.Time) any { return at.UnixMilli() },
		func(at time.Time) any { return at.UnixNano() },
		func(at time.Time) any { return at.Format(time.DateTime) },
		func(at time.Time) any { return at.In(time.FixedZone("", -7*3600)).Format(time.RFC3339) },
	}
	rng := rand.New(rand.NewPCG(1, 1))
	for range 50 {
		rows, step := 2+rng.IntN(30), time.Duration(1+rng.IntN(1e5))*time.Second
		notation, text := notations[rng.IntN(len(notations))], "time,duration_ms\n"
		for _, i := range rng.Perm(rows) {
			text += fmt.Sprintf("%v,1\n", notation(time.Unix(1772323200, 0).UTC().Add(time.Duration(i)*step)))
		}
		l, err := Read(strings.NewReader(text), 0)
		w, workErr := ReadWork(strings.NewReader(text))
		if l.Observed != time.Duration(rows-1)*step || w.Every != step {
			t.Fatalf("covers %v (%v), every %v (%v); want %d steps of %v in\n%s", l.Observed, err, w.Every, workErr, rows-1, step, text)
		}
	}
}
