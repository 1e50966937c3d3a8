package schedule

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// fold collapses a worker's repeated polls, renewals, heartbeats and schema statements into their first step, with a
// count. It also drops the incidental steps.
func (r Run) fold(all []step) []step {
	for _, group := range r.repeats(all) {
		first, last := &all[group[0]], all[group[len(group)-1]]
		minRepeats := 3 // two requests for data may be a check and its repetition
		if r.TouchesLock(first.event) {
			minRepeats = 2
		}
		if len(group) < minRepeats {
			continue
		}
		if isAboutSchema(&r.Events[first.event]) {
			first.What += fmt.Sprintf(" (and %d more about the schema)", len(group)-1)
		} else {
			first.What += fmt.Sprintf(" (%d times, until %.3fs)", len(group), time.Duration(last.T).Seconds())
		}
		first.folded = true
		for _, i := range group[1:] {
			all[i].weight = incidental
		}
	}
	return slices.DeleteFunc(all, func(s step) bool { return s.weight == incidental })
}

// repeats groups the indices of the steps that a worker repeats. No group reaches across an
// essential step of that worker, or across a change of its locks.
func (r Run) repeats(all []step) (groups [][]int) {
	open := map[int]map[trace.Hash]int{} // by worker and request, an index of groups
	for i, s := range all {
		if s.event < 0 || s.weight == incidental {
			continue
		}
		e := &r.Events[s.event]
		if s.weight >= essential || r.ChangesHold(s.event) {
			delete(open, e.Worker)
			continue
		}
		if e.Kind == trace.Note {
			continue
		}
		id := e.Repeat
		if r.TouchesLock(s.event) {
			id = e.LockRepeat
		} else if isAboutSchema(e) {
			id = trace.HashOf("schema")
		}
		if open[e.Worker] == nil {
			open[e.Worker] = map[trace.Hash]int{}
		}
		group, ok := open[e.Worker][id]
		if !ok {
			group = len(groups)
			open[e.Worker][id] = group
			groups = append(groups, nil)
		}
		groups[group] = append(groups[group], i)
	}
	return groups
}
