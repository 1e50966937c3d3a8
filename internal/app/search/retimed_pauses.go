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
	// isDone has the encounters that some run has had, or that were given up. isTried has those with a plan.
	isDone, isTried map[encounter]bool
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
	// distance is the time from the end of the pause to the late request. The less the holder does in between, the
	// likelier it is to do the same again.
	distance time.Duration
}

func newRetimedPauses(limit int) *retimedPauses {
	return &retimedPauses{left: limit, isDone: map[encounter]bool{}, isTried: map[encounter]bool{}}
}

func (r *retimedPauses) observe(o *outcome) {
	if len(o.plan.Faults) != 1 || !o.LastFault().Is(trace.Paused) {
		return
	}
	paused := o.struckPoint()
	h, resume := paused.hold(), paused.request().At+o.LastFault().For
	if h == nil || !paused.LockOf(h).IsLease() {
		return
	}
	if end, hasRunOut := h.RanOutAt(); !hasRunOut || end > resume {
		return
	}
	next := paused.Successor(h)
	overtaking := encounter{overtaken: paused.class()}
	if request, ok := paused.nextRequest(); ok && paused.tendsLock() { // an expired hold shows no release
		overtaking.overtaken.checksRelease = request.tendsLock() && request.request().Write
	}
	if next != nil && next.From < resume {
		r.isDone[overtaking] = true
		r.aimLateRequests(paused, resume, next)
	} else if wait := paused.RivalsPeriod(h); wait > 0 {
		r.add(retimedPause{encounter: overtaking, plan: o.plan}, wait)
	}
}

// aimLateRequests plans for each request with which a former holder may change the lock that it has lost.
func (r *retimedPauses) aimLateRequests(paused point, resume time.Duration, next *facts.Hold) {
	h := paused.hold()
	paused.AfterEnd(h, func(i int) bool {
		e := &paused.Events[i]
		switch late := (encounter{late: e.Shape}); {
		case !e.Write || !paused.AsksAbout(h, i):
		case paused.HolderThroughout(i, e.At) != nil:
			r.isDone[late] = true
		case next.End >= 0:
			middle := (paused.Events[next.Acquire].At + paused.Events[next.End].At) / 2
			r.add(retimedPause{late, paused.plan, e.At - resume}, middle-e.At)
		}
		return false
	})
}

// add plans a pause that is longer by some time, or shorter.
func (r *retimedPauses) add(p retimedPause, change time.Duration) {
	pause := p.plan.Last()
	pause.For = (pause.For + change).Truncate(time.Microsecond)
	if pause.For > 0 && pause.For < p.plan.Stop {
		p.plan = p.plan.WithFaults(pause)
		r.pending = append(r.pending, p)
	}
}

// next returns one plan at a time, because its run may have further encounters, or lead to further plans. The late
// requests come first, because they are few, and then the pause between a check and a release.
func (r *retimedPauses) next() (result, error) {
	r.pending = slices.DeleteFunc(r.pending, func(p retimedPause) bool { return r.isDone[p.encounter] })
	if len(r.pending) == 0 || r.left == 0 {
		return result{}, nil
	}
	precedesRelease := func(p retimedPause) bool { return p.overtaken.checksRelease }
	best := max(slices.IndexFunc(r.pending, precedesRelease), 0)
	for i, p := range r.pending {
		if p.late != 0 && (r.pending[best].late == 0 || p.distance <= r.pending[best].distance) {
			best = i
		}
	}
	chosen := r.pending[best]
	r.pending = slices.Delete(r.pending, best, best+1)
	// A late request gets a second plan, because the shorter pause may change what the workers do.
	r.isDone[chosen.encounter] = r.isTried[chosen.encounter] || chosen.late == 0
	r.isTried[chosen.encounter] = true
	r.left--
	return result{plans: []plan.Plan{chosen.plan}, hasMore: true}, nil
}
