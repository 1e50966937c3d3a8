package search_test

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// forecasting is a runner that asks for a forecast before each batch, as it would with several cores.
type forecasting struct {
	*runner
	t        *testing.T
	forecast func() search.Forecast
	expected []string
	// asked counts the jobs that may take shortcuts, and foreseen those among them that the previous forecast has had.
	asked, foreseen *atomic.Int64
}

func (f *forecasting) Expect(forecast func() search.Forecast) { f.forecast = forecast }

func (f *forecasting) Run(ctx context.Context, b search.Batch) []*trace.Trace {
	for _, j := range b.Jobs {
		if !j.Fresh {
			f.asked.Add(1)
		}
		if slices.Contains(f.expected, fmt.Sprint(j)) {
			f.foreseen.Add(1)
		}
	}
	f.expected = nil
	for _, j := range f.forecast().Jobs {
		f.expected = append(f.expected, fmt.Sprint(j))
	}
	traces := f.runner.Run(ctx, b)
	for i, t := range traces {
		if t != nil && watch(t, b.Profile) != watch(t, b.Profile.ForRuns()) {
			f.t.Errorf("the run of %s needs a part of the profile that its worker does not get", b.Jobs[i].Plan)
		}
	}
	return traces
}

// watch returns what a worker receives about the locks at the end of a run.
func watch(t *trace.Trace, p *facts.Profile) string {
	w := facts.NewWatcher(p)
	acquire, isLeft := w.LeftBehind(t)
	return fmt.Sprint(acquire, isLeft, w.Lease(), w.StopGraceIn(t), w.CanStop(t, 1, t.Stop), w.CanStop(t, 2, t.Stop))
}

// Each case must have the answer that it has in [TestCases], where no forecast is made.
func TestForecastsChangeNoSearch(t *testing.T) {
	var asked, foreseen atomic.Int64
	t.Run("cases", func(t *testing.T) {
		walkCases(t, func(r *runner) search.Runner {
			return &forecasting{runner: r, t: t, asked: &asked, foreseen: &foreseen}
		})
	})
	if foreseen.Load() <= asked.Load()/2 {
		t.Errorf("%d of %d jobs were foreseen, want over half", foreseen.Load(), asked.Load())
	}
}
