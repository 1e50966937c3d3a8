package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// A pause that surely outlasts a reclaim may also outlast the timeout of the job. The worker then gives the job up, and
// never acts on what it has read. The run shows how much of the pause the rival needs, and a shorter pause follows.
//
//	worker.1  reads the order, is paused ........................................ cancels the job
//	worker.2                               locks, sends the receipt
//	worker.1  reads the order, is paused .............................. locks, sends the receipt

// earlyResumes is the phase of these shorter pauses. It has at most one for each of a program's last reads.
type earlyResumes struct {
	*program
	// waiting has the reads that have no plan yet.
	waiting []point
	plans   []plan.Plan
}

func newEarlyResumes(g *program) *earlyResumes {
	r := &earlyResumes{program: g}
	for _, work := range g.planner.allFirstWorks() {
		r.waiting = slices.Concat(r.waiting, work.lastReadBefore(), work.lastReadsBeforeLocks())
	}
	return r
}

func (r *earlyResumes) observe(o *outcome) {
	if !o.hadOneFault() || o.plan.Kind() != plan.PauseAfter || !o.passes() {
		return
	}
	paused := point{Facts: o.facts.Stored(), plan: o.plan, event: o.LastFault().Event}
	isPaused := func(read point) bool {
		e, other := read.request(), paused.request()
		isSameCode := read.program() == paused.program() && e.Line == other.Line && e.Site == other.Site
		return isSameCode && e.Outcome == other.Outcome // a poll that finds no job leads to no work
	}
	if !slices.ContainsFunc(r.waiting, isPaused) {
		return
	}
	overtaken, isOvertaken := paused.OvertakenAfter()
	pause := o.plan.Last()
	if shorter := (overtaken + finishTime).Round(time.Second); isOvertaken && shorter+finishTime < pause.For {
		pause.For = shorter
		r.plans = append(r.plans, r.planner.withStop(o.plan.WithFaults(pause)))
		r.waiting = slices.DeleteFunc(r.waiting, isPaused)
	}
}

func (r *earlyResumes) next() (result, error) { return result{plans: r.plans}, nil }

// lastReadBefore returns the last request before a point that uses more than a lock, if there is one.
func (p point) lastReadBefore() []point {
	if read, ok := p.find(p.Before(p.event), func(i int) bool { return isTurn(&p.Events[i]) && p.UsesData(i) }); ok {
		return []point{read}
	}
	return nil
}

// lastReadsBeforeLocks returns the last request before each lock that is held at a point.
func (p point) lastReadsBeforeLocks() (points []point) {
	for _, h := range p.HeldAt(p.event) {
		points = append(points, p.at(h.Acquire).lastReadBefore()...)
	}
	return points
}
