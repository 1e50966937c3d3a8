package facts_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestRhythm(t *testing.T) {
	textcase.Check(t, "testdata/rhythm", textcase.Views{
		"rhythm": showRhythm, "work": showApartFromWork, "scheduler": showSchedulerPeriod,
	})
}

func showRhythm(f *facts.Facts) (lines []string) {
	for worker := 1; worker <= f.Workers; worker++ {
		if period, last := f.PeriodOf(worker, false); period > 0 {
			lines = append(lines, fmt.Sprintf("%s: every %s, last at %s", f.Name(worker), period, last))
		}
	}
	end, isDone := f.EndOfWork()
	return append(lines,
		fmt.Sprintf("work until %s; done: %t", end, isDone),
		fmt.Sprintf("lease: %s; competes: %t", f.UsersLease(time.Hour), f.Competes()))
}

func showApartFromWork(f *facts.Facts) []string {
	return []string{
		fmt.Sprint("long leases apart from the work: ", f.LeasesApartFromWork(6*time.Second, 10*time.Minute)),
		fmt.Sprint("distances: ", f.DistancesToWork()),
	}
}

func showSchedulerPeriod(f *facts.Facts) []string {
	period, _ := f.PeriodOf(1, true)
	return []string{fmt.Sprintf("%s as a scheduler: every %s", f.Name(1), period)}
}
