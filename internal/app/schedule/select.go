package schedule

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// maxSteps is the length of a schedule in the text report.
const maxSteps = 26

// Schedule returns the steps of the text report.
func (r Run) Schedule() []checker.Step {
	steps, omitted := r.mainSteps(maxSteps)
	rows := plain(steps)
	if omitted > 0 {
		note := fmt.Sprintf("(%d more steps are in the timeline)", omitted)
		rows = append(rows, checker.Step{T: rows[len(rows)-1].T, What: note})
	}
	return rows
}

// Timeline returns all steps, except for a service's startup and the loading of scripts.
func (r Run) Timeline() []checker.Step { return plain(r.timeline()) }

func (r Run) timeline() []step {
	firstReceived := r.Find(func(e *trace.Event) bool { return e.Kind == trace.Received })
	steps := slices.DeleteFunc(r.steps(whole), func(s step) bool {
		if s.weight != incidental {
			return false
		}
		return s.T < 0 || s.event < firstReceived || r.Events[s.event].Got(trace.NoScript)
	})
	return r.splitAll(steps, whole)
}

func plain(steps []step) (rows []checker.Step) {
	for _, s := range steps {
		rows = append(rows, s.Step)
	}
	return rows
}

// mainSteps returns about limit rows, or more if more are named. It prefers steps of high weight, and then steps
// near essential steps.
func (r Run) mainSteps(limit int) (rows []step, omitted int) {
	all := r.fold(r.withoutUnrelated(r.steps(shortened)))
	var anchors, ranking []int
	for i, s := range all {
		ranking = append(ranking, i)
		if s.weight >= essential {
			anchors = append(anchors, i)
		}
	}
	distance := func(i int) int {
		least := len(all) + i
		for _, anchor := range anchors {
			least = min(least, max(anchor-i, i-anchor))
		}
		return least
	}
	slices.SortStableFunc(ranking, func(a, b int) int {
		return cmp.Or(cmp.Compare(all[b].weight, all[a].weight), distance(a)-distance(b))
	})
	kept := 0
	for length := 0; kept < len(ranking) && (length < limit || all[ranking[kept]].weight == named); kept++ {
		length += len(r.split(all[ranking[kept]], shortened))
	}
	for _, i := range slices.Sorted(slices.Values(ranking[:kept])) {
		rows = append(rows, r.split(all[i], shortened)...)
	}
	return rows, len(all) - kept
}

// withoutUnrelated removes the requests and expiries that cannot have affected a broken invariant.
func (r Run) withoutUnrelated(steps []step) []step {
	if !r.IsBroken() || r.KeepsUnrelated {
		return steps
	}
	unrelated := r.UnrelatedRequests()
	for _, event := range append(slices.Clone(r.Evidence.Related), r.Evidence.Culprit) {
		for i := range unrelated { // the evidence may name a key that seems unrelated
			if event >= 0 && r.TouchesLock(i) && r.LockAt(i) == r.LockAt(event) {
				unrelated[i] = false
			}
		}
	}
	return slices.DeleteFunc(steps, func(s step) bool {
		if s.ends != nil {
			return unrelated[s.ends.Acquire] && s.weight != named
		}
		showsWrongClock := r.Had(trace.ClockAhead) && len(r.Events[s.event].Times) > 0
		return unrelated[s.event] && s.weight < essential && !showsWrongClock && !r.mayReachProgram(s.event)
	})
}

// mayReachProgram reports whether a request may pass work to another of several programs, by a call or by a queue.
func (r Run) mayReachProgram(event int) bool {
	e := &r.Events[event]
	isUsersWrite := e.Write && !r.IsFromFramework(event) && !r.IsBrokersOwn(event)
	return r.Profile.Workload.IsPipeline() && (e.Kind.IsCall() || isUsersWrite)
}
