package serial

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// In work that recurs, a time in whole seconds may name the period, or only be a timestamp. A timestamp makes a
// duplicate in a later second look like new work. And two proper rounds within one second look like one round that is
// done twice:
//
//	w1   acquire  sends "booked at 00:00:01"  release
//	w2                                                 acquire  sends "booked at 00:00:01"  release

// parseSecond returns the time in a value, if that has whole seconds.
func parseSecond(text string) (_ time.Time, ok bool) {
	if !wholeSecond.MatchString(text) {
		return time.Time{}, false
	}
	for _, layout := range []string{time.TimeOnly, time.DateTime} {
		if t, err := time.Parse(layout, strings.Replace(text, "T", " ", 1)); err == nil {
			return t, true
		}
	}
	seconds, err := strconv.ParseInt(text, 10, 64)
	return time.Unix(seconds, 0), err == nil
}

var wholeSecond = regexp.MustCompile(`\d\d:\d\d:\d\d$|^1[78]\d{8}$`)

// mostRepeatedAtAnyTime is [Model.mostRepeated] without the times in whole seconds.
func (m *Model) mostRepeatedAtAnyTime(_ result, items []item) []item {
	isSecond := func(v value) bool { return wholeSecond.MatchString(v.text) }
	return largestGroup(items, func(it item) string {
		it.values = slices.DeleteFunc(slices.Clone(it.values), isSecond)
		return m.identity(it)
	})
}

// learnTimed finds the recurring work in which only a time in whole seconds distinguishes two items. If they also have
// the number of their job, for example, their time does not matter.
func (m *Model) learnTimed() {
	for shape, example := range m.work {
		withTime := greatest(m.runs, counting(shape, m.mostRepeated))
		withoutTime := greatest(m.runs, counting(shape, m.mostRepeatedAtAnyTime))
		m.timed[shape] = m.recurs(example.item) && withoutTime > withTime
	}
}

// closeRounds returns an undecided difference if two items have times that are at most half as far apart as in any
// serial run. Those times cannot name the periods of the serial runs, so one item may repeat the other.
func (m *Model) closeRounds(shape string, items []item) *difference {
	if !m.timed[shape] {
		return nil
	}
	for at, texts := range columnsOf(items) {
		period := trace.Forever
		for _, r := range m.runs {
			period = min(period, leastGap(r.columns[at]))
		}
		if period < trace.Forever && leastGap(texts) <= period/2 {
			const message = "%s and others like it have times that are closer than with one worker at a time. " +
				"That is a duplicate, unless the times are timestamps of different rounds"
			return &difference{message: fmt.Sprintf(message, quote(items[0])), items: items, isUndecided: true}
		}
	}
	return nil
}

// leastGap returns the least difference between the distinct times in some sorted values, or [trace.Forever].
func leastGap(texts []string) time.Duration {
	least := trace.Forever
	for i := 1; i < len(texts); i++ {
		earlier, isTime := parseSecond(texts[i-1])
		if later, _ := parseSecond(texts[i]); isTime && later.After(earlier) {
			least = min(least, later.Sub(earlier))
		}
	}
	return least
}

// oddSecond matches a time in whole seconds at which a schedule seldom begins a period.
var oddSecond = regexp.MustCompile(`:\d\d:\d[1-46-9]$|^1[78]\d{7}[1-46-9]$`)

// mayBeTwoRounds reports whether equal items may only share their timestamp: their holders have taken turns within one
// second, and the program does not seem to follow the clock.
func (m *Model) mayBeTwoRounds(r result, equal []item) bool {
	if !m.hasOnlyTimestamps(equal[0].shape) {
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

// hasOnlyTimestamps reports whether the items of a shape differ only in a time, and a serial run has them at odd
// seconds and at times that do not follow the clock. A scheduler seldom has both.
func (m *Model) hasOnlyTimestamps(shape string) bool {
	isOddSecond := func(v value) bool { return oddSecond.MatchString(v.text) }
	hasOddSecond := func(it item) bool { return slices.ContainsFunc(it.values, isOddSecond) }
	return m.timed[shape] && slices.ContainsFunc(m.runs, func(r reference) bool {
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
