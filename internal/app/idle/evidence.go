package idle

import (
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Evidence is what exact runs have shown about the waits of a program. The zero value has seen no run.
type Evidence struct {
	rules Rules
	// lasted has the longest time for which each loop has gone on.
	lasted map[loopID]time.Duration
	// covered has the times of the run at which any worker was active.
	covered []span
	// calm has the runs without faults, which are read again when a further kind of poll is known.
	calm []*trace.Trace
}

// loopID identifies a loop across workers and runs.
type loopID struct{ after, kind trace.Hash }

type span struct{ from, to time.Duration }

// Rules returns the rules for further runs, or nil if no poll is known. They are not changed afterwards.
func (v *Evidence) Rules() *Rules {
	if len(v.rules.Polls) == 0 {
		return nil
	}
	return new(v.rules)
}

// Learn adds an exact run.
func (v *Evidence) Learn(t *trace.Trace, requests Requests) {
	polls := pollsOf(t, requests)
	maps.Copy(polls, v.rules.Polls)
	if v.lasted == nil || len(polls) > len(v.rules.Polls) { // a new kind of poll joins the waits that it has split
		*v = Evidence{rules: Rules{Polls: polls}, lasted: map[loopID]time.Duration{}, calm: v.calm}
		for _, calm := range v.calm {
			v.addWaits(calm)
		}
	}
	v.addWaits(t)
	if t.Calm {
		v.calm = append(v.calm, t)
	}
}

func (v *Evidence) addWaits(t *trace.Trace) {
	for _, w := range waitsOf(t, &v.rules) {
		v.rules.Patience = max(v.rules.Patience, w.actedAt-w.from)
		for kind, l := range w.loops {
			// The worker was going to poll once more.
			id := loopID{w.after, kind}
			v.lasted[id] = max(v.lasted[id], l.last+l.interval-l.from)
			if kind != 0 {
				v.rules.Interval = max(v.rules.Interval, min(l.interval, maxInterval))
			}
		}
	}
	for i, exit := range t.Exits {
		if first := t.Find(func(e *trace.Event) bool { return e.Worker == i+1 }); first >= 0 {
			v.cover(span{t.Events[first].At, exit.At})
		}
	}
}

// cover adds a span, and joins it with the spans that it overlaps.
func (v *Evidence) cover(s span) {
	v.covered = slices.DeleteFunc(v.covered, func(other span) bool {
		overlaps := other.from <= s.to && s.from <= other.to
		if overlaps {
			s = span{min(s.from, other.from), max(s.to, other.to)}
		}
		return overlaps
	})
	v.covered = append(v.covered, s)
}

// Doubt is why a fast-forwarded run cannot stand for the exact run of its plan.
type Doubt string

// The doubts.
const (
	// Acted means that a worker did something without a prompt after a delay, so it may have been late.
	Acted Doubt = "acted"
	// Early means that a worker was delayed at an age of its wait at which a worker has acted in an exact run.
	Early Doubt = "early"
	// Longer means that a loop went on for longer than in any exact run, so its worker might have given up.
	Longer Doubt = "longer"
	// Unseen means that a worker was delayed at a time that no exact run has seen, when a job might have been due.
	Unseen Doubt = "unseen"
)

// Doubt returns why the evidence does not validate a fast-forwarded run, or "". If several runs are in doubt, the
// exact run of the one with the greatest excess is the likeliest to validate the others.
func (v *Evidence) Doubt(t *trace.Trace) (doubt Doubt, excess time.Duration) {
	if len(t.FastForwards) == 0 {
		return "", 0
	}
	for _, w := range waitsOf(t, &v.rules) {
		if !w.isDelayed() {
			continue
		}
		isSeen := func(s span) bool { return s.from <= w.delayedFrom && w.delayedTo <= s.to }
		switch more := v.excess(w); {
		case w.actedAt > w.delayedFrom:
			return Acted, trace.Forever
		case w.delayedFrom-w.from < v.rules.exactStart():
			return Early, 0
		case more > excess:
			doubt, excess = Longer, more
		case doubt == "" && !slices.ContainsFunc(v.covered, isSeen):
			doubt = Unseen
		}
	}
	return doubt, excess
}

// excess returns by how much the delayed loops of a wait have outlasted the same loops in exact runs.
func (v *Evidence) excess(w *wait) (excess time.Duration) {
	for kind, l := range w.loops {
		if hadEnded := l.last+2*l.interval < w.delayedFrom; !hadEnded {
			excess = max(excess, max(l.last, w.lastPrompt)-l.from-v.lasted[loopID{w.after, kind}])
		}
	}
	return excess
}

// Agree reports whether a fast-forwarded run and the exact run of its plan have the same result and the same kinds of
// news. A delay may change which waiter comes first, so it does not matter who has done what.
func (v *Evidence) Agree(fast, exact *trace.Trace) bool {
	return maps.Equal(v.outline(fast), v.outline(exact))
}

// outline counts how a run has ended and what its invariant has seen, and has 1 for each other kind of news.
func (v *Evidence) outline(t *trace.Trace) map[any]int {
	type result struct{ isBroken, provesNothing bool }
	counts := map[any]int{result{t.IsBroken(), t.Unknown != "" || t.Error != ""}: 1}
	for _, exit := range t.Exits {
		exit.At = 0
		counts[exit]++
	}
	for i := range t.Events {
		e := &t.Events[i]
		kind := kindOf(e)
		switch isOpen := e.IsRequest() && e.Answered == 0; {
		case isOpen, v.rules.Polls[kind] != 0, e.Got(trace.NoScript):
		case e.Checked && (e.Kind == trace.Output || e.Write && !e.Got(trace.False|trace.Unchanged)):
			counts[kind]++
		case e.Kind == trace.Output, e.Write:
			counts[kind] = 1
		}
	}
	return counts
}
