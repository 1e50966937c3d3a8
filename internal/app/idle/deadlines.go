package idle

import (
	"maps"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// deadlines has the times at which something is due.
type deadlines struct {
	// pending has each deadline under its owner: the location of a key, whose deadline may move, or else the time.
	pending map[any]time.Duration
	// earliest is no later than any pending deadline.
	earliest time.Duration
	// accesses counts the accesses that have been read.
	accesses int
}

func (d *deadlines) set(owner any, at time.Duration) {
	d.pending[owner] = at
	d.earliest = min(d.earliest, at)
}

func (d *deadlines) add(at time.Duration) { d.set(at, at) }

// addEvent adds the end of a fault, and the future times that a request carries or has stored in a row.
func (d *deadlines) addEvent(t *trace.Trace, event int) {
	e := &t.Events[event]
	addFuture := func(at time.Duration) {
		if at > e.End() {
			d.add(at)
		}
	}
	times := e.Times
	for _, fault := range t.Faults {
		if e.Does(trace.Inject) && fault.Event <= event && fault.Worker == e.Worker {
			addFuture(e.At + fault.For)
			times = slices.Concat(times, t.Events[fault.Event].Times) // that request may never be answered
		}
	}
	for _, unixMilli := range times {
		addFuture(t.TimeOf(trace.Value{Time: unixMilli}))
	}
	for _, m := range e.Moments {
		addFuture(t.When(e, m))
	}
	for _, row := range e.Rows {
		for _, column := range row.Columns {
			addFuture(t.TimeOf(column.New))
		}
	}
}

// advance removes the deadlines up to a time, and returns the latest of them, or 0.
func (d *deadlines) advance(t *trace.Trace, now time.Duration) (passed time.Duration) {
	for ; d.accesses < len(t.Accesses) && t.Accesses[d.accesses].At <= now; d.accesses++ {
		a := &t.Accesses[d.accesses]
		passed = max(passed, d.removeUntil(a.At))
		if a.PTTL >= 0 {
			d.set(a.Location, a.Deadline())
		} else {
			delete(d.pending, a.Location)
		}
	}
	return max(passed, d.removeUntil(now))
}

func (d *deadlines) removeUntil(now time.Duration) (passed time.Duration) {
	if now < d.earliest {
		return 0
	}
	maps.DeleteFunc(d.pending, func(_ any, at time.Duration) bool {
		if at <= now {
			passed = max(passed, at)
		}
		return at <= now
	})
	d.earliest = d.next()
	return passed
}

// next returns the first pending deadline, or [trace.Forever].
func (d *deadlines) next() time.Duration {
	next := trace.Forever
	for _, at := range d.pending {
		next = min(next, at)
	}
	return next
}
