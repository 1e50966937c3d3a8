package search

import (
	"context"
	"reflect"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// silentRunner returns runs in which nothing happens.
type silentRunner struct{}

func (silentRunner) Run(_ context.Context, b Batch) (traces []*trace.Trace) {
	for range b.Jobs {
		b.Done()
		traces = append(traces, &trace.Trace{Invariant: trace.Invariant{Repeated: -1}})
	}
	return traces
}

func TestAQuickSearchSamplesItsLastPhases(t *testing.T) {
	const each = 100
	for _, c := range []struct {
		name    string
		isQuick bool
		// want are the runs of the rows of the table below.
		want [5]int
	}{
		{"full", false, [5]int{each, each, each, each, each}},
		{"quick", true, [5]int{each, maxUnsampledRuns, quickSampleSize, 1, each}},
	} {
		d := newDriver(t.Context(), Search{Options: options.Options{Quick: c.isQuick, Workers: 1}}, silentRunner{})
		steps := func() phaseFunc {
			left := each
			return func() (result, error) {
				d.budget.count()
				left--
				return result{hasMore: left > 0}, nil
			}
		}
		plans := func(stop time.Duration) (r result) {
			for i := range each {
				crash := plan.Fault{Kind: plan.Crash, Worker: 1, Request: i + 1}
				r.plans = append(r.plans, plan.Plan{Starts: startTogether(1), Stop: stop}.WithFaults(crash))
			}
			return r
		}
		table := []row{
			{phase: steps(), quota: uncounted}, {phase: plans(1)}, {phase: plans(2)}, {phase: steps()},
			{phase: plans(3), quota: unshortened},
		}
		var got [5]int
		for i := range table {
			before := d.budget.runs
			if err := d.run(table[i : i+1]); err != nil {
				t.Fatal(err)
			}
			got[i] = d.budget.runs - before
		}
		if got != c.want {
			t.Errorf("%s: got %v runs, want %v", c.name, got, c.want)
		}
	}
}

func TestOnlyTheFirstRhythmPausesComeEarly(t *testing.T) {
	var all result
	for i := range 3 * maxQuickRhythmPauses {
		all.plans = append(all.plans, plan.Plan{Starts: startTogether(1), Stop: time.Duration(i)})
	}
	pauses := &rhythmPauses{program: &program{}, phase: all}
	first, _ := pauses.next()
	rest, _ := pauses.rest()
	if len(first.plans) != maxQuickRhythmPauses || !reflect.DeepEqual(append(first.plans, rest.plans...), all.plans) {
		t.Errorf("the first plans are %v, and the rest %v", first.plans, rest.plans)
	}
}
