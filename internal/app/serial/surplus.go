package serial

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// selection chooses the items of one shape that are counted together.
type selection func([]item) []item

func all(items []item) []item { return items }

// mostRepeated returns the largest group of items that stand for the same work.
func (m *Model) mostRepeated(items []item) (most []item) {
	groups := map[string][]item{}
	for _, it := range items {
		id := m.identity(it)
		groups[id] = append(groups[id], it)
		if len(groups[id]) > len(most) {
			most = groups[id]
		}
	}
	return most
}

// bound returns the greatest count in any of some runs.
func bound(runs []reference, shape string, counted selection) (most int) {
	for _, r := range runs {
		most = max(most, len(counted(r.items[shape])))
	}
	return most
}

// isLimited reports whether serial runs limit a count. A line or a status that every worker has says nothing about the
// work. A program that loops does more in a longer run, unless its further workers have added nothing.
func (m *Model) isLimited(shape string, counted selection) bool {
	var singles []reference
	workers := 0
	for _, r := range m.runs {
		workers = max(workers, len(r.order))
		if len(r.order) == 1 {
			singles = append(singles, r)
		}
	}
	most, alone := bound(m.runs, shape, counted), bound(singles, shape, counted)
	switch example := m.work[shape]; {
	case example.Expires:
		return false
	case m.loops:
		return most == alone
	case example.Kind == trace.LineItem, example.Kind == trace.StatusItem:
		return most < workers*alone
	}
	return true
}

// surplus finds an effect that a run has more often than any of its peers.
func (m *Model) surplus(r result, peers []reference) *difference {
	for _, shape := range m.shapes() {
		items := slices.DeleteFunc(slices.Clone(r.items[shape]), func(it item) bool { return m.isAbandoned(r, it) })
		repeated, repeats := m.inOneWindow(r, m.mostRepeated(items)), bound(peers, shape, m.mostRepeated)
		if len(repeated) > max(repeats, 1) && m.isLimited(shape, m.mostRepeated) {
			message := fmt.Sprintf("%s occurs %d times; with one worker at a time, at most %d",
				quote(repeated[0]), len(repeated), repeats)
			return &difference{message, repeated, m.onceFor(repeated[0], bound(m.runs, shape, m.mostRepeated), true)}
		}
		items, total := m.inOneWindow(r, items), bound(peers, shape, all)
		if len(items) > max(total, 1) && m.isLimited(shape, all) {
			message := fmt.Sprintf("%s and others like it occur %d times; with one worker at a time, at most %d",
				quote(items[len(items)-1]), len(items), total)
			return &difference{message, items, m.onceFor(items[0], bound(m.runs, shape, all), false)}
		}
	}
	return nil
}

// isAbandoned reports whether a line has only announced work that a fault then cut short.
func (m *Model) isAbandoned(r result, it item) bool {
	return m.announces[it.shape] && slices.ContainsFunc(r.Faults, func(fault trace.Fault) bool {
		return fault.Worker == r.Events[it.Event].Worker && it.Event < fault.Event && r.WasInterrupted(fault.Worker)
	})
}

// inOneWindow returns the items that a run has too close together for a schedule to explain them. In a run that
// outlasts all serial runs, work may be due again that they have shown only once.
func (m *Model) inOneWindow(r result, items []item) (most []item) {
	if !m.loops || r.Stop <= m.longest {
		return items
	}
	for first, last := 0, 0; last < len(items) && !items[last].isData(); last++ {
		for r.Events[items[last].Event].At-r.Events[items[first].Event].At > m.window {
			first++
		}
		if last+1-first > len(most) {
			most = items[first : last+1]
		}
	}
	return most
}
