package schedule

import (
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// maxCheckedLines is the number of lines that stand for the damage if a check has read the output. The trace does not
// show which of them the check objects to.
const maxCheckedLines = 4

// damage returns the events that have broken the invariant, so that no schedule ends before them: both lines with the
// match that was printed twice, or else the last write and the last lines that the check has read.
func (r Run) damage() (events []int) {
	if !r.IsBroken() {
		return nil
	}
	if r.PrintedTwice() {
		first := r.Find(func(e *trace.Event) bool { return e.Got(trace.Duplicate) })
		if first < 0 {
			return []int{r.Repeated}
		}
		return []int{first, r.Repeated}
	}
	var lines, writes []int
	for i := range r.Events {
		switch e := &r.Events[i]; {
		case !r.IsChecked(i) || !r.IsWork(i) || e.IsStartup():
		case e.Kind == trace.Output:
			if !r.isClutter(e) {
				lines = append(lines, i)
			}
		case !e.Got(trace.Unchanged|trace.Failed) && !isAboutSchema(e):
			writes = append(writes, i)
		}
	}
	return slices.Concat(last(writes, 1), last(lines, maxCheckedLines))
}

// deliveries returns the requests with which workers have taken a job that was then done twice. They show that a
// queue has delivered it again.
func (r Run) deliveries() []int {
	if !r.PrintedTwice() || r.Profile.Workload.Ends() {
		return nil
	}
	return r.Deliveries(r.damage())
}

// last returns at most n elements from the end of a list.
func last(events []int, n int) []int { return events[max(len(events)-n, 0):] }
