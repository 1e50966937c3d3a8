package explore

import (
	"math"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

const (
	// gap is for how many TTLs a race holds a client up: too few for its time-outs, after which
	// it would begin again.
	gap = 0.03
	// mostRaced is how many commands of an acquire are raced.
	mostRaced = 6
	// releaseUnheard is that the lock becomes free after a waiter was refused, and before it listens.
	releaseUnheard = "release before a waiter listens"
)

// races are plans in which another client acts between two commands of an acquire. No fault
// alone brings that about, so they time the work of the clients too.
func races(base *scenarios.Scenario, h *history.History, points []point) (out []plan) {
	if h.Header.Has(impl.AbilityFence) {
		for _, p := range firstAcquire(h, points, cluster.ClientName(1)) {
			out = append(out, overtaken(base, p))
		}
	}
	if slices.ContainsFunc(points, func(p point) bool { return len(p.wakes) > 0 }) {
		for _, p := range firstAcquire(h, points, cluster.ClientName(2)) {
			out = append(out, releasedMeanwhile(base, p, h.Header.TTL))
		}
	}
	return out
}

// firstAcquire are the commands of a client's first call, as far as they come before any release.
func firstAcquire(h *history.History, points []point, client string) (out []point) {
	end := slices.IndexFunc(h.Events, func(e history.Event) bool {
		return e.Op != nil && (e.Op.F == history.Release || e.Op.Client == client && e.Op.Type != history.Invoke)
	})
	for _, p := range points {
		if p.at < end && p.client == client && p.calling && p.fires && len(out) < mostRaced {
			out = append(out, p)
		}
	}
	return out
}

// overtaken puts a whole hold before a command:
//
//	0      c1 draws the fence 1; the request that takes the lock is slow
//	0.01   c2 draws 2, takes the lock, and gives it back
//	0.03   c1 takes it, with the older fence
func overtaken(base *scenarios.Scenario, at point) plan {
	p := racing(base, struck(at, slowRequest, cluster.DelayRequest, gap))
	p.scenario.Workload.Stagger, p.scenario.Workload.Hold = nemesis.TTLs(gap/3), nemesis.TTLs(gap/3)
	return p
}

// releasedMeanwhile puts the only release behind a command of a waiter:
//
//	0.1    c2 is refused, and stands still
//	0.11   c1 releases the lock, tells those who listen, and stays away
//	0.13   c2 begins to listen, and has to look again
func releasedMeanwhile(base *scenarios.Scenario, at point, ttl time.Duration) plan {
	p := racing(base, fault{kind: releaseUnheard, whom: " (paused)", at: at, size: gap,
		step: nemesis.Step{When: at.when, Fault: nemesis.Pause{Client: at.client}, For: nemesis.TTLs(gap)}})
	p.scenario.Workload.Hold = nemesis.TTLs(math.Ceil((float64(at.t)/float64(ttl)+gap/3)*1000) / 1000)
	p.scenario.Workload.Think = p.scenario.Workload.AcquireTimeout
	p.endAfter(p.faults[0], ttl)
	p.scenario.Final.Wait = nemesis.TTLs(impatience)
	return p
}

func racing(base *scenarios.Scenario, b fault) plan {
	p := with(base, b)
	p.race = true
	p.scenario.Clients = 2 // a third would take the lock, and wake the waiter again
	p.scenario.About = "Another client acts between two commands of an acquire: " + p.words() + "."
	return p
}
