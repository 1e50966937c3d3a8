package search

import (
	"slices"
	"time"
)

// A queue's worker makes the same requests for every poll and for every job. Among several programs, the faults strike
// at those requests that surround the work which the invariant sees.
//
//	worker.1  poll  poll  claim  work  begin  mark done  poll
//	                        ^            ^        ^

// faultPoints moves each point to the request that leads to work, and adds the requests that end that work.
func (w mixed) faultPoints(c *calmRuns) (points []point) {
	hasRivals := func(o *outcome) bool { return len(o.plan.Starts) > 1 }
	runs := append(slices.DeleteFunc(slices.Clone(c.together), hasRivals), c.together[0])
	add := func(p point) {
		i := slices.IndexFunc(points, func(q point) bool { return q.Facts == p.Facts && q.event == p.event })
		if i >= 0 {
			points[i].endsWork = points[i].endsWork || p.endsWork
			return
		}
		points = append(points, p)
		w.programSet.noteTime(p)
	}
	for _, p := range w.pointsOf(runs...) {
		add(p.towardsWork(w.programSet.warmup()))
	}
	ofEachRun := slices.CompactFunc(slices.Clone(points), func(a, b point) bool { return a.Facts == b.Facts })
	if len(ofEachRun) == 0 { // the queue's library makes all requests, but a fault may still repeat the work
		ofEachRun = append(ofEachRun, w.firstPoint(runs[0]))
	}
	for i, run := range ofEachRun {
		if i > 0 && !run.isAlone() {
			continue
		}
		for _, scale := range w.programSet.programs {
			for _, p := range run.endOfWork(run.FirstWorkOf(scale.Program, w.programSet.warmup())) {
				add(p)
			}
		}
	}
	return points
}

// towardsWork returns the last point of the same class before its program first does work. It returns p if there is
// none, or if p is a part of that work.
func (p point) towardsWork(from time.Duration) point {
	work := p.FirstWorkOf(p.program(), from)
	if end, _ := p.EndOfWork(); work < 0 || (p.event >= work && p.request().At <= end) {
		return p
	}
	class := p.class()
	for i := work; i >= 0; i-- {
		e, q := &p.Events[i], p.at(i)
		if e.Worker == p.Events[work].Worker && e.Site == class.site && q.isTarget() && q.class() == class {
			return q
		}
	}
	return p
}

// endOfWork returns the points at which a fault may leave some work done, but not recorded: the work itself or else the
// request that follows it, the next write, and the commit of the work. work is an event, or -1.
func (p point) endOfWork(work int) (points []point) {
	if work < 0 {
		return nil
	}
	for i := work; i < len(p.Events); i++ {
		e := &p.Events[i]
		if e.Worker != p.Events[work].Worker || !isTurn(e) {
			continue
		}
		mayRecord := i > work && e.Works()
		if len(points) == 0 || mayRecord {
			points = append(points, point{Facts: p.Facts, plan: p.plan, event: i, endsWork: true})
		}
		if mayRecord {
			break
		}
	}
	if commit := p.CommitOf(work); commit >= 0 {
		points = append(points, point{Facts: p.Facts, plan: p.plan, event: commit, endsWork: true})
	}
	return points
}
