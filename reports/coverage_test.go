package reports

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

func TestCoverageIsInPlainWords(t *testing.T) {
	for want, c := range map[string]judge.Coverage{
		"3 workers; 6 faults, one per run, at 2 points in the program: 2 crashes, 3 lost replies, 1 SIGTERM": {
			Workers: 3, Requests: 2, Faults: map[string]int{"crash": 2, "lose-reply": 3, "sigterm": 1},
		},
		"2 of the kind from-a-later-version":                                {Faults: map[string]int{"from-a-later-version": 2}},
		"2 planned faults could not be injected":                            {Missed: 2},
		"4 runs in which a worker whose lock has expired races":             {Expiries: 4},
		"3 runs cover all 6 orders in which the workers can take turns":     {Orders: &judge.Orders{Runs: 3, All: 6}},
		"take turns, but not all, because the program does not end":         {Orders: &judge.Orders{Runs: 3, Gap: "the program does not end"}},
		"but not all: raise --orders":                                       {Orders: &judge.Orders{Runs: 60}},
		"day (left to expire); not taken for locks: mutex (guards no work)": {Locks: []string{"day (marker)"}, OtherKeys: []string{"mutex (housekeeping)"}},
		"none; not taken for locks: n (data)":                               {OtherKeys: []string{"n (data)"}},
	} {
		g := &Gate{Cases: []Case{{Coverage: &c}}}
		var out strings.Builder
		if err := g.Text(&out, TextOptions{}); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("%q is missing in\n%s", want, &out)
		}
	}
}
