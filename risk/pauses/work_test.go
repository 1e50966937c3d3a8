package pauses

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/damaged"
)

const exported = "job,wait_time_ms,Hold (ms),acquired_at\n\"a, b\",7,3000,2026-03-01 10:01:00+00\nc,9,1500,2026-03-01 10:00:00+00\n"

func TestWork(t *testing.T) {
	const both = "{[1.5s 3s] 1m0s}"
	for text, want := range map[string]string{
		exported:          both,
		"3s\n1.5s":        "{[1.5s 3s] 0s}",
		"0,3s\n60,1.5s\n": both,
		"# observed 2m,\nhold_s,client\n3,a\n1.5,b\n,\n":                            both,
		"\ufefftime;held_s\r\n2026-03-01 10:00:00;1,5\r\n2026-03-01 10:01:00;3\r\n": both,
		"timestamp\tduration\n1772359200000\t3s\n1772359260000\t1500ms\n":           both,

		"0,1s\n" + strings.Repeat("1770000000,1s\n", 10): "is one gap",

		"hold_ms\n":               "no line tells of a hold",
		"hold\n12\n":              `line 2: "12" is no length of time`,
		"hold_ms\n\"1,500\"\n":    `line 2: "1,500" is no length of time`,
		"hold_ms\nNaN\n":          `line 2: "NaN" is no length of time`,
		"hold_s\n-1\n":            "line 2: a hold of -1 s",
		"at_s,pause_ms\n1,2\n":    "line 1: no column says for how long",
		"time,hold_s\nnoon,1\n":   `line 2: "noon" is no time`,
		"time,hold_s\n1,1\n2\n":   "line 3: it has 1 columns, and the first line has 2",
		"# observed a week\n1s\n": `line 1: "a week" is no length of time`,
	} {
		if got := fmt.Sprint(ReadWork(strings.NewReader(text))); !strings.Contains(got, want) {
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
