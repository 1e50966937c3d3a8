package idle

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// wait is what a worker does between two pieces of its own news.
type wait struct {
	// after identifies the news that precedes the wait, and so stands for the state of the worker.
	after trace.Hash
	// loops has a loop for each kind of poll. All housekeeping is one loop, with the kind 0.
	loops map[trace.Hash]*loop
	// from and last are the times of the first and the latest poll.
	from, last time.Duration
	polls      int
	// pace is the mean time between two polls before the first delay.
	pace time.Duration
	// delayedFrom and delayedTo enclose all delays. Both are 0 without a delay.
	delayedFrom, delayedTo time.Duration
	// actedAt is when the worker last did something without a prompt, or 0.
	actedAt time.Duration
	// lastPrompt is set at the end of the wait. Until that prompt, every poll would have found nothing.
	lastPrompt time.Duration
}

// loop is the repetitions of one kind of poll in a wait.
type loop struct {
	from, last time.Duration
	// resumed is the time of the first poll since the latest prompt.
	resumed time.Duration
	// interval is the longest time between two polls before the first delay.
	interval time.Duration
}

func (w *wait) isDelayed() bool { return w.delayedTo > 0 }

// isQuiet reports whether the worker has had the time to react to a prompt, and has only polled.
func (w *wait) isQuiet(prompt time.Duration) bool {
	for _, l := range w.loops {
		if l.interval > 0 && l.resumed >= prompt && l.last-l.resumed > l.interval*3/2 {
			return true
		}
	}
	return false
}

func (w *wait) addPoll(kind trace.Hash, at, prompt time.Duration) {
	if w.polls == 0 {
		w.from, w.loops = at, map[trace.Hash]*loop{}
	}
	w.polls++
	w.last = at
	l := w.loops[kind]
	if l == nil {
		if w.isQuiet(prompt) {
			w.actedAt = at
		}
		l = &loop{from: at, last: at, resumed: at}
		w.loops[kind] = l
	}
	if !w.isDelayed() {
		w.pace = (at - w.from) / time.Duration(w.polls)
		l.interval = max(l.interval, at-l.last)
		if kind != 0 && at-l.last > maxInterval {
			w.actedAt = at
		}
	}
	if l.resumed < prompt {
		l.resumed = at
	}
	l.last = at
}

func (w *wait) addDelay(from, to time.Duration) {
	if !w.isDelayed() {
		w.delayedFrom = from
	}
	w.delayedTo = to
}

// end ends the wait at a time. isOwnAct is false if something was done to the worker.
func (w *wait) end(at, prompt time.Duration, isOwnAct bool) {
	w.lastPrompt = prompt
	if isOwnAct && w.isQuiet(prompt) {
		w.actedAt = at
	}
	for _, l := range w.loops {
		hasGivenUp := !w.isDelayed() && l.interval > 0 && at-l.last > max(3*l.interval, maxInterval)
		if hasGivenUp {
			w.actedAt = max(w.actedAt, l.last)
		}
	}
}
