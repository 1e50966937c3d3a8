package causes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

// turns returns a run in which the workers hold a lock in turn, and the next one is refused during each hold.
func turns(holds, workers int) string {
	var run strings.Builder
	for i := range holds {
		at, holder := float64(i), i%workers+1
		fmt.Fprintf(&run, "%.3f w%d SET lock t%d NX PX 5000 -> OK  app.py:5\n", at+0.001, holder, i)
		if workers > 1 {
			fmt.Fprintf(&run, "%.3f w%d SET lock t%d NX PX 5000 -> nil  app.py:5\n", at+0.1, holder%workers+1, holds+i)
		}
		fmt.Fprintf(&run, "%.3f w%d GET sold -> %d  app.py:6\n", at+0.2, holder, i)
		fmt.Fprintf(&run, "%.3f w%d SET sold %d -> OK  app.py:7\n", at+0.3, holder, i+1)
		fmt.Fprintf(&run, "%.3f w%d EVALSHA lock t%d -> 1  app.py:8  => lock gone\n", at+0.4, holder, i)
	}
	return run.String()
}

// BenchmarkLongRuns shows how the cost of learning and judging grows with the length of a run.
func BenchmarkLongRuns(b *testing.B) {
	for _, holds := range []int{500, 4000} {
		runs := "-- alone\n" + turns(holds, 1) + "-- together\n" + turns(holds, 2)
		program, err := textcase.ReadProgram("workload: endless\nchecks: sold\n" + runs)
		if err != nil {
			b.Fatal(err)
		}
		profile, _ := program.Learn()
		b.Run(fmt.Sprint("learn/", holds), func(b *testing.B) {
			for b.Loop() {
				program.Learn()
			}
		})
		b.Run(fmt.Sprint("judge/", holds), func(b *testing.B) {
			for b.Loop() {
				if d := causes.Diagnose(facts.Examine(program.Runs[1].Trace, profile)); d != nil {
					b.Fatalf("a correct run has the cause %s", d.Cause.ID)
				}
			}
		})
	}
}
