package search

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A lock that a database manages has no lease, so the usual rounds pause its holder only briefly. But its waiters may
// give up, and go on without it:
//
//	w1  locks  reads  is paused ........................................  writes
//	w2                 waits for the lock  lock_timeout  reads  writes

const (
	// databasePause is longer than the usual timeouts of locks, statements and pools.
	databasePause = 70 * time.Second
	// maxDatabasePauses bounds the locks whose holder gets that pause.
	maxDatabasePauses = 2
)

// outlastDatabaseWaiters is the phase that pauses the holder of each such lock before its first write. The timeouts of
// the user's own database run in real time, which no pause outlasts.
func (g *program) outlastDatabaseWaiters() (result, error) {
	if g.Deployment.Database == "" || g.Workers == 1 {
		return result{}, nil
	}
	n, first := g.planner, g.points[0]
	var plans []plan.Plan
	var paused []string
	for _, h := range facts.Examine(first.Trace, g.profile).HoldsIn(facts.DatabaseLock) {
		p, ok := g.lastReadOf(first, h)
		if ok && len(paused) < maxDatabasePauses && !slices.Contains(paused, h.Key.Name) {
			paused = append(paused, h.Key.Name)
			plans = append(plans, n.withStop(n.withDelay(round{plan.PauseAfter, short}, p, databasePause)))
		}
	}
	return result{plans: g.shard(plans)}, nil
}

// lastReadOf returns the last point of a hold before its holder writes. run is any point of the hold's run.
func (g *program) lastReadOf(run point, h *facts.Hold) (last point, ok bool) {
	writes := func(e trace.Event) bool { return e.Worker == h.Worker && e.Write && !e.Does(trace.Commit) }
	for _, p := range g.points {
		e := p.request()
		isInHold := p.Facts == run.Facts && e.Worker == h.Worker && p.event >= h.Acquire && e.At < h.To
		if !isInHold || slices.ContainsFunc(p.Events[h.Acquire:p.event+1], writes) {
			continue
		}
		if (!ok || p.event > last.event) && g.planner.applies(round{plan.PauseAfter, short}, p) {
			last, ok = p, true
		}
	}
	return last, ok
}
