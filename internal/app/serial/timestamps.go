package serial

import (
	"regexp"
	"slices"
	"time"
)

// In work that recurs, a time in whole seconds may name the period, or only be a timestamp. Two proper rounds within
// one second then look like one round that is done twice:
//
//	w1   acquire  sends "booked at 00:00:01"  release
//	w2                                                 acquire  sends "booked at 00:00:01"  release

// oddSecond matches a time in whole seconds at which a schedule seldom begins a period.
var oddSecond = regexp.MustCompile(`:\d\d:\d[1-46-9]$|^1[78]\d{7}[1-46-9]$`)

// mayBeTwoRounds reports whether equal items may only share their timestamp: their holders have taken turns within one
// second, and the program does not seem to follow the clock.
func (m *Model) mayBeTwoRounds(r result, equal []item) bool {
	if !m.recurs(equal[0]) || !m.hasTimestamps(equal[0].shape) {
		return false
	}
	events := r.sourcesOf(equal)
	for i := range len(events) - len(equal) + 1 {
		if r.takeTurnsInOneSecond(events[i : i+len(equal)]) {
			return true
		}
	}
	return false
}

// sourcesOf returns the events of some items of one shape. For data, which has none, it returns all writes to it.
func (r result) sourcesOf(items []item) (events []int) {
	for _, it := range items {
		if !it.isData() {
			events = append(events, it.Event)
		}
	}
	for _, w := range r.writesTo[items[0].object] {
		events = append(events, w.event)
	}
	return events
}

// takeTurnsInOneSecond reports whether each event comes after the previous one's hold, and under a hold of its own.
func (r result) takeTurnsInOneSecond(events []int) bool {
	for i, event := range events {
		h := r.latestHold(event)
		if h == nil || !r.IsDuring(h, event) || (i > 0 && r.latestHold(events[i-1]).To > h.From) {
			return false
		}
	}
	return r.Events[events[len(events)-1]].At-r.Events[events[0]].At < time.Second
}

// hasTimestamps reports whether a serial run has the items of a shape at odd seconds, and at times that do not follow
// the clock. A scheduler seldom has both.
func (m *Model) hasTimestamps(shape string) bool {
	isOddSecond := func(v value) bool { return oddSecond.MatchString(v.text) }
	hasOddSecond := func(it item) bool { return slices.ContainsFunc(it.values, isOddSecond) }
	return slices.ContainsFunc(m.runs, func(r reference) bool {
		return slices.ContainsFunc(r.items[shape], hasOddSecond) && r.ignoresClock(r.sourcesOf(r.items[shape]))
	})
}

// ignoresClock reports whether an interval between some events is far from whole seconds, or several in a row are all
// a little longer. That is the drift of a loop that sleeps for a fixed time.
func (r result) ignoresClock(events []int) bool {
	const jitter, minDrifts = 20 * time.Millisecond, 3
	drifts := 0
	for i := 1; i < len(events); i++ {
		interval := r.Events[events[i]].At - r.Events[events[i-1]].At
		excess := interval - interval.Round(time.Second)
		drifts++
		if excess <= time.Millisecond {
			drifts = 0
		}
		if excess.Abs() > jitter || drifts == minDrifts {
			return true
		}
	}
	return false
}
