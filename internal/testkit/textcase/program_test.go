//go:build integration

package textcase

import (
	"strings"
	"testing"
)

const example = `once: booked \d+
-- alone
0.001 w1 SET lock t1 NX PX 5000 -> OK  app.py:10
0.002 w1 sql UPDATE seats SET taken = 1 -> UPDATE 1  with=7
0.003 w1 http POST /charges -> 200
0.004 w1 prints "booked 7"
0.005 w1 EVALSHA lock t1 -> 1  app.py:10  => lock gone
-- paused
0.001 w1 SET lock t1 NX PX 5000 -> OK
0.001 w1 FAULT paused 6s
6.002 w1 exits 1
`

// A mistake that the reader skipped would leave a case that shows something other than its author meant.
func TestMistakesAreRefused(t *testing.T) {
	if _, err := ReadProgram(example); err != nil {
		t.Fatal(err)
	}
	for _, mistake := range []struct{ old, new, want string }{
		{"once:", "onec:", `no property "onec"`},
		{"-- alone\n", "", "needs a heading"},
		{"0.003 w1", "0.001 w1", "earlier than the line before it"},
		{"0.003 w1", "0.003 worker", "want a property, or a step"},
		{"with=7", "wiht=7", "no source line, effect, attribute or comment"},
		{"FAULT paused", "FAULT pause", "pause"},
		{"exits 1", "exits badly", "badly"},
	} {
		_, err := ReadProgram(strings.Replace(example, mistake.old, mistake.new, 1))
		if err == nil || !strings.Contains(err.Error(), mistake.want) {
			t.Errorf("with %q: got the error %v, want one with %q", mistake.new, err, mistake.want)
		}
	}
}

func FuzzReadProgram(f *testing.F) {
	f.Add(example)
	f.Add("workload: service\n-- alone\n-1 w1 GET a; GET b -> nil; 1\n0.1 w1 receives POST /a\n0.2 w1 responds 200\n")
	f.Add("-- lost\n0 setup SET stock 5\n1 redis loses stock\n2 w1 BLPOP q 5 -> nil  answered=7\n8 w1 is killed\n")
	f.Fuzz(func(t *testing.T, text string) {
		p, err := ReadProgram(text)
		if err != nil {
			return
		}
		for _, run := range p.Runs {
			for _, e := range run.Events {
				if e.Worker > len(run.Exits) {
					t.Errorf("the run %q has an event of worker %d, which has no exit", run.Name, e.Worker)
				}
			}
		}
	})
}
