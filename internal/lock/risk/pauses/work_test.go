package pauses

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/damaged"
)

const exported = "job,wait_time_ms,Hold (ms),acquired_at\n\"a, b\",7,3000,2026-03-01 10:01:00+00\nc,9,1500,2026-03-01 10:00:00+00\n"

func TestWork(t *testing.T) {
	const both = "[1.5s 3s] every 1m0s"
	for text, want := range map[string]string{
		exported:          both,
		"3s\n1.5s":        "[1.5s 3s] every 0s",
		"0,3s\n60,1.5s\n": both,
		"# observed 2m,\nhold_s,client\n3,a\n1.5,b\n,\n":                            both,
		"\ufefftime;held_s\r\n2026-03-01 10:00:00;1,5\r\n2026-03-01 10:01:00;3\r\n": both,
		"timestamp\tduration\n1772359200000\t3s\n1772359260000\t1500ms\n":           both,
		"time,client,hold_s\n0,a,3\n60,b,1.5\n":                                     both,
		"timestamp,hold_ms\n0,2000\n60000,2000\n120000,2000\n":                      "every 0s its times could be seconds or milliseconds",
		"time,hold_ms\n0,2000\n100,2000\n200,2000\n":                                "every 1m40s",
		"time_days,hold_s\n46082.5,1\n46083.5,1\n":                                  "every 24h0m0s",
		"time,hold_s\n46082.5,1\n46083.5,1\n":                                       "every 0s line 2: the time 46082.5 could be seconds or a spreadsheet day number",

		"0,1s\n" + strings.Repeat("1770000000,1s\n", 10): "every 0s line 1: the time 0 is not Unix time",
		"0,1s\n" + strings.Repeat("1770000,1s\n", 10):    "is one gap, between lines 1 and 2",

		"hold_ms\n":               "no holds found",
		"hold\n12\n":              `line 2: "12" has no unit`,
		"hold_ms\n\"1,500\"\n":    `line 2: "1,500" is ambiguous`,
		"hold_ms\nNaN\n":          `line 2: cannot read "NaN"`,
		"hold_s\n-1\n":            "line 2: a duration of -1 s",
		"at_s,pause_ms\n1,2\n":    "no column has the hold time",
		"time,hold_s\nnoon,1\n":   `line 2: cannot read "noon" as a timestamp`,
		"time,hold_s\n1,1\n2\n":   "line 3: expected 2 columns, found 1",
		"# observed a week\n1s\n": `line 1: cannot read "a week"`,
	} {
		w, err := ReadWork(strings.NewReader(text))
		if got := fmt.Sprint(w.Holds, " every ", w.Every, " ", w.Untimed, err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func FuzzWork(f *testing.F) {
	damaged.Seeds(f, 300, exported)
	f.Fuzz(func(t *testing.T, b []byte) {
		if w, err := ReadWork(strings.NewReader(string(b))); err == nil && (len(w.Holds) == 0 || w.Holds[0] < 0 || w.Every < 0) {
			t.Errorf("%q gives %v", b, w)
		}
	})
}
