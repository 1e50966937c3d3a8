package app

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// delayOf returns how long a worker was delayed on purpose between two times. It counts a
// fault's delay in full, whenever that was.
func (t *Trace) delayOf(worker int, from, to time.Duration) (total time.Duration) {
	for _, d := range t.Delays {
		if d.Worker == worker {
			total += max(min(d.To, to)-max(d.From, from), 0)
		}
	}
	for _, f := range t.Plan.injections() {
		if f.Worker == worker && f.Fault.delays() || f.Fault.stopsServer() {
			total += cmp.Or(f.For, electionTime)
		}
	}
	return total
}

// wasPaused reports whether a holder was paused, or kept waiting for its turn.
func (t *Trace) wasPaused(h *hold) bool {
	return t.Plan.hits(h.worker, Fault.pauses) || t.Plan.Fault == Reorder && t.delayOf(h.worker, h.from, h.to) > 0
}

// wasTakenEarly reports whether another worker took a lock over although its lease cannot have
// ended: the deadline in its value lay ahead, or nothing had held its holder up.
func (t *Trace) wasTakenEarly(h *hold) bool {
	if h.how != takenOver || t.Plan.Fault != Reorder && (t.Plan.For != briefPause || !t.Plan.Fault.pauses()) {
		return false
	}
	stamps := timestamp.FindAllString(t.Events[h.acquire].Text, -1)
	hasPassed := func(stamp string) bool { return !unixTime(stamp).After(t.timeOfDay(h.to)) }
	return len(stamps) > 0 && !slices.ContainsFunc(stamps, hasPassed) || t.delayOf(h.worker, 0, h.to) == 0
}

func (t *Trace) timeOfDay(at time.Duration) time.Time { return Epoch.Add(t.Began + t.Startup + at) }

// unixTime reads a Unix time in any unit. It returns the year 1970 for another match of [timestamp].
func unixTime(stamp string) time.Time {
	const digits = 13 // of a time in milliseconds
	ms, _ := strconv.ParseInt((strings.Replace(stamp, ".", "", 1) + "000")[:digits], 10, 64)
	return time.UnixMilli(ms)
}

// timeout returns after how long a worker stopped waiting for the reply of a slow call, or 0.
func (t *Trace) timeout() time.Duration {
	if t.Plan.Fault != SlowCall || t.Struck < 0 || t.Plan.Shared {
		return 0
	}
	call := &t.Events[t.Struck]
	end := min(t.Exits[call.Worker-1].At, cmp.Or(t.HungUp, forever))
	for _, e := range t.Events[t.Struck+1:] {
		givesUp := e.Kind == Response || e.Kind == Output && exception.MatchString(e.Text)
		if e.Worker == call.Worker && givesUp {
			end = min(end, e.At)
		}
	}
	if waited := end - call.At; waited > 2*briefPause && waited < t.Plan.For {
		return waited
	}
	return 0
}
