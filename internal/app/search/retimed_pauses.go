package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A pause beyond a lease is planned from a run without faults, but a rival may ask only now and then, or have less to
// do than the first holder. The run with the pause shows when the rival really holds the lock. If the pause has missed
// that time, it is repeated with another length:
//
//	w1  acquire, paused ..................................... DEL
//	w2                       acquire         release
//	w1  acquire, paused ............. DEL

// retimedPauses is the phase that repeats those pauses.
type retimedPauses struct {
	// left is the number of plans that the phase may yet return.
	left    int
	pending []retimedPause
	// isDone has the encounters that some run has had, or that a plan was returned for.
	isDone map[encounter]bool
}

// encounter is a way in which a former holder meets its successor.
type encounter struct {
	// late is the shape of its request about the lock that comes during the successor's hold.
	late trace.Hash
	// overtaken is the request after which it waits until the successor has the lock.
	overtaken class
}

type retimedPause struct {
	encounter
	plan plan.Plan
}

func newRetimedPauses(limit int) *retimedPauses {
	return &retimedPauses{left: limit, isDone: map[encounter]bool{}}
}

func (r *retimedPauses) observe(o *outcome) {
	if len(o.plan.Faults) != 1 || !o.LastFault().Is(trace.Paused) {
		return
	}
	paused := point{Facts: o.facts.Stored().Focused(), plan: o.plan, event: o.LastFault().Event}
	h, resume := paused.hold(), paused.request().At+o.LastFault().For
	if h == nil || !paused.LockOf(h).IsLease() {
		return
	}
	if end, hasRunOut := h.RanOutAt(); !hasRunOut || end > resume {
		return
	}
	next := paused.Successor(h)
	if overtaking := (encounter{overtaken: paused.class()}); next != nil && next.From < resume {
		r.isDone[overtaking] = true
		r.aimLateRequests(paused, next)
	} else if wait := paused.RivalsPeriod(h); wait > 0 {
		r.add(overtaking, o.plan, wait)
	}
}

// aimLateRequests plans for each request with which a former holder may change the lock that it has lost.
func (r *retimedPauses) aimLateRequests(paused point, next *facts.Hold) {
	h := paused.hold()
	paused.AfterEnd(h, func(i int) bool {
		e := &paused.Events[i]
		switch late := (encounter{late: e.Shape}); {
		case !e.Write || !paused.AsksAbout(h, i):
		case paused.HolderThroughout(i, e.At) != nil:
			r.isDone[late] = true
		case next.End >= 0:
			r.add(late, paused.plan, (paused.Events[next.Acquire].At+paused.Events[next.End].At)/2-e.At)
		}
		return false
	})
}

// add plans a pause that is longer by some time, or shorter.
func (r *retimedPauses) add(goal encounter, p plan.Plan, change time.Duration) {
	pause := p.Last()
	pause.For = (pause.For + change).Truncate(time.Microsecond)
	if pause.For > 0 && pause.For < p.Stop {
		r.pending = append(r.pending, retimedPause{goal, p.WithFaults(pause)})
	}
}

// next returns one plan at a time, because its run may have further encounters, or lead to further plans. The late
// requests come first, because they are few.
func (r *retimedPauses) next() (result, error) {
	r.pending = slices.DeleteFunc(r.pending, func(p retimedPause) bool { return r.isDone[p.encounter] })
	if len(r.pending) == 0 || r.left == 0 {
		return result{}, nil
	}
	// The latest pause is the nearest to the late request, so the holder has the least chance to notice its loss.
	chosen := r.pending[0]
	for _, p := range r.pending {
		if p.late != 0 {
			chosen = p
		}
	}
	r.isDone[chosen.encounter] = true
	r.left--
	return result{plans: []plan.Plan{chosen.plan}, hasMore: true}, nil
}
