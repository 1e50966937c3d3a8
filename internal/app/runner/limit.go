package runner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/format"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A run may have [trace.MaxEvents] events. Most runs that reach this limit have a loop, and the message names it. A
// loop that prints an exception in each round is ended as soon as it is clear where it leads. The callers of all
// methods in this file hold the mutex.

// repetition identifies the events that one worker repeats in a loop.
type repetition struct {
	worker int
	text   trace.Hash
}

// repetitionOf distinguishes the requests and lines that name different items, because they are further work.
func repetitionOf(e *trace.Event) repetition {
	if e.IsError() {
		return repetition{e.Worker, e.Shape}
	}
	return repetition{e.Worker, e.Repeat}
}

// errorLoop counts an exception, and has the state of the run at the latest review of that count.
type errorLoop struct {
	count     int
	at        time.Duration
	events    int
	deadlines map[trace.Location]time.Duration
}

// loopsUntilLimit counts a new event if it is an exception. It reports whether that exception repeats so fast that the
// run will reach its limit before anything can end the loop.
func (r *run) loopsUntilLimit(e *trace.Event) bool {
	const reviewInterval = 500
	if !e.IsError() {
		return false
	}
	loop := cmp.Or(r.errorLoops[repetitionOf(e)], &errorLoop{})
	r.errorLoops[repetitionOf(e)] = loop
	loop.count++
	if loop.count%reviewInterval != 0 {
		return false
	}
	before := *loop
	loop.at, loop.events, loop.deadlines = e.At, len(r.Events), maps.Clone(r.deadlines)
	isMeasured := loop.count > reviewInterval && loop.at > before.at
	if !isMeasured || makesProgress(r.Events[before.events:]) || r.mayWaitForRival(e.Worker) {
		return false
	}
	rate := float64(loop.events-before.events) / (loop.at - before.at).Seconds()
	return float64(loop.events)+rate*(r.nextChange(before)-e.At).Seconds() > trace.MaxEvents
}

// makesProgress reports whether the requests of a loop differ from round to round, as they do for a list of items.
func makesProgress(events []trace.Event) bool {
	const maxRoundLength = 100
	requests := map[trace.Hash]bool{}
	for i := range events {
		if e := &events[i]; e.IsRequest() {
			requests[e.Repeat] = true
		}
	}
	return len(requests) > maxRoundLength
}

// mayWaitForRival reports whether a worker's loop may end when another worker has done its work, or Redis is back.
func (r *run) mayWaitForRival(worker int) bool {
	isBusy := func(c *Client) bool {
		return c.Worker != worker && !c.Ended() && !r.setting.Locks.CanStop(&r.Trace, c.Worker, r.now())
	}
	return r.down != nil || slices.ContainsFunc(r.clients, isBusy)
}

// nextChange returns the earliest time at which something is known to happen that may end a loop: the end of the run or
// of a fault, a start, or the expiry of a key that the loop has left alone since an earlier review.
func (r *run) nextChange(before errorLoop) time.Duration {
	times := slices.Clone(r.plan.Starts)
	if last := r.LastRequest(); r.setting.Serves() && last < before.at {
		times = append(times, last+r.silence())
	}
	for _, f := range r.Faults {
		times = append(times, r.Events[f.Event].At+f.For)
	}
	for _, f := range r.pending {
		times = append(times, f.At)
	}
	for key, deadline := range r.deadlines {
		if deadline == before.deadlines[key] {
			times = append(times, deadline)
		}
	}
	now, next := r.now(), r.plan.Stop
	for _, at := range times {
		if at > now {
			next = min(next, at)
		}
	}
	return next
}

// abortAtLimit ends a run that has grown too large, or is about to.
func (r *run) abortAtLimit() {
	if !r.isAtLimit {
		r.isAtLimit = true
		r.abort(r.describeLimit())
	}
}

func (r *run) describeLimit() string {
	first, count := r.findLoop()
	switch {
	case r.down != nil:
		const outage = "the workers made more than %d attempts or printed as many lines while Redis was down; " +
			"let them wait longer between two attempts, or give up"
		return fmt.Sprintf(outage, trace.MaxEvents)
	case first < 0:
		const much = "the workers made more than %d requests or printed as many lines in one run; " +
			"give them less work or a shorter --for"
		return fmt.Sprintf(much, trace.MaxEvents)
	}
	r.locateExceptions()
	e := &r.Events[first]
	const maxLength = 160
	what, advice := format.Shorten(e.Shown, maxLength), "Let the loop sleep between its rounds, or set a shorter --for"
	if line := cmp.Or(e.Thrown, e.Line); line != "" {
		what += " (" + line + ")"
	}
	if e.Kind == trace.Output {
		what = "the line " + what
	}
	if e.IsError() {
		advice = "Fix that error, or let the loop give up"
	}
	const loop = "%s repeats %s: %d times from %s to %s. " +
		"At that rate, the run exceeds its limit of %d requests and lines. %s"
	from, to := format.Seconds(max(e.At, 0)), format.Seconds(max(r.now(), 0))
	return fmt.Sprintf(loop, r.Name(e.Worker), what, count, from, to, trace.MaxEvents, advice)
}

// findLoop returns the first and the number of the events that best describe the loop at the end of the run. The index
// is -1 if no event makes up a tenth of that end. An exception is preferred to the requests of its loop.
func (r *run) findLoop() (first, count int) {
	const window = 1000
	counts, latest := map[repetition]int{}, r.Events[max(len(r.Events)-window, 0):]
	for i := range latest {
		counts[repetitionOf(&latest[i])]++
	}
	var best *trace.Event
	most := window / 10
	for i := range latest {
		e := &latest[i]
		n := counts[repetitionOf(e)]
		if e.IsError() && n >= window/100 {
			best = e
			break
		}
		if n >= most && !e.Got(trace.Detail) {
			best, most = e, n
		}
	}
	if best == nil {
		return -1, 0
	}
	isSame := func(e *trace.Event) bool { return repetitionOf(e) == repetitionOf(best) }
	for i := range r.Events {
		if isSame(&r.Events[i]) {
			count++
		}
	}
	return r.Find(isSame), count
}
