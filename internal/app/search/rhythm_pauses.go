package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// maxQuickRhythmPauses bounds the pauses across a period with which a search begins.
const maxQuickRhythmPauses = 5

// rhythmPauses divides the plans of a phase. A large program has hundreds, which must not delay the likelier faults.
type rhythmPauses struct {
	*program
	phase phase
	later []plan.Plan
}

// next returns the first plans, which a quick search runs too.
func (p *rhythmPauses) next() (result, error) {
	r, err := p.phase.next()
	n := min(len(r.plans), maxQuickRhythmPauses)
	r.plans, p.later = p.shard(r.plans[:n]), p.shard(r.plans[n:])
	return r, err
}

func (p *rhythmPauses) rest() (result, error) { return result{plans: p.later}, nil }

// pauseAt returns the plan of a point's run with a pause after its request.
func (n *planner) pauseAt(p point, length time.Duration) plan.Plan {
	n.noteTime(p)
	pause := p.fault(plan.PauseAfter)
	pause.For = length
	return n.planAt(p, p.plan.Starts, pause)
}

// pausesAcrossReclaim returns the pauses outside locks that outlast a reclaim or a redelivery. The usual rounds have
// long pauses only for holders. The last requests before some work come first, because their replies then go out of
// date.
func (g *program) pausesAcrossReclaim() (result, error) {
	n := g.planner
	if n.resend()+n.redelivery == 0 {
		return result{}, nil
	}
	// A queue may hold a key of its own during the job, which keeps out no rival that has another job.
	var nested, points []point
	for _, work := range n.allFirstWorks() {
		nested = append(nested, slices.DeleteFunc(work.lastReadsBeforeLocks(), point.isUnlocked)...)
		points = append(points, work.lastUnlocked()...)
	}
	for _, p := range g.points {
		if !slices.ContainsFunc(points, p.equal) && !p.IsRefused(p.event) && !p.IsBrokersOwn(p.event) {
			points = append(points, p)
		}
	}
	points = slices.DeleteFunc(points, func(p point) bool { return n.applies(round{plan.PauseAfter, long}, p) })
	var plans []plan.Plan
	for _, p := range slices.Concat(nested, points) {
		length := min(n.takeoverTime(), max(n.longest/2, n.redeliveryStop, n.stop))
		room := n.pauseAt(p, length).Stop - finishTime - p.request().At.Round(time.Second)
		if room > n.period {
			plans = append(plans, n.pauseAt(p, min(length, room)))
		}
	}
	return result{plans: plans}, nil
}

// lastUnlocked returns the last requests without a lock that a worker makes before the point, the latest first.
// They count even if they seem to come from a framework, because a helper function of the user's looks the same.
func (p point) lastUnlocked() (points []point) {
	const count = 2
	for q := range p.earlierRequests {
		if !q.IsLocked(q.event) && q.UsesData(q.event) {
			points = append(points, q)
		}
		if len(points) == count {
			break
		}
	}
	return points
}

// reclaimDuringHold is the phase in which the work arrives just before a reclaim. A pause within the lease then makes a
// rival ask for a lock that is taken.
type reclaimDuringHold struct {
	*program
	lab lab
}

func (s reclaimDuringHold) next() (result, error) {
	const lead = 200 * time.Millisecond
	n := s.planner
	if n.period == 0 || n.lease == 0 || !n.hasArrivals() {
		return result{}, nil
	}
	arrival := ((n.round-n.workEnd-lead)%n.period + n.period) % n.period
	o, err := s.lab.try(n.withStop(plan.Plan{Starts: []time.Duration{arrival.Round(time.Millisecond)}}))
	if err != nil || !o.passes() {
		return result{}, err
	}
	var plans []plan.Plan
	for _, p := range n.pointsOf(o) {
		p = p.towardsWork(arrival + n.warmup)
		keepsLock := !p.isUnlocked() && !p.releases() && !p.IsBrokersOwn(p.event)
		if length := n.delay(p, short); keepsLock && length > lead {
			plans = append(plans, n.pauseAt(p, length))
		}
	}
	return result{plans: s.shard(plans)}, nil
}
