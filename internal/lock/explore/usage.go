package explore

import (
	"math"
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// usagePlans returns plans for supported uses of a lock that the base run does not cover. Most need
// no fault: one call interferes with the renewals of another.
func usagePlans(base *scenarios.Scenario, lock impl.Spec) (out []plan) {
	if lock.Kind == impl.KindSemaphore {
		out = append(out, deadAmongHolders(base, lock.Permits))
	}
	if !slices.Contains(lock.Abilities, impl.AbilityRenews) {
		return out
	}
	// An acquire that ignores its context waits for as long as the holder works.
	out = append(out, usagePlan(base, "a short deadline in long work", func(w *scenarios.Workload) {
		w.Hold, w.AcquireTimeout = nemesis.TTLs(2.5), nemesis.TTLs(hurriedTimeout)
	}))
	// A renewer that all holds share exits when there are none, and must be restarted.
	for _, rest := range []float64{0.3, 0.45, 0.7, 1.1} {
		out = append(out, longWorkAfter(base, rest))
	}
	if !lock.OneCall && !lock.Quorum {
		out = append(out, usagePlan(base, "a second thread in long work", secondThreadInLongWork))
		if lock.Kind == impl.KindMutex {
			out = append(out, lostBesideThreads(base))
		}
	}
	if lock.Promises.Reentrant == "yes" {
		// The inner release may end the renewer of the outer hold.
		out = append(out, usagePlan(base, "a re-entry in long work", func(w *scenarios.Workload) {
			w.Hold, w.Depth = nemesis.TTLs(1.2), 2
		}))
	}
	return out
}

// secondThreadInLongWork adds a waiter, which may have the only connection, or end the renewer when it is refused.
func secondThreadInLongWork(w *scenarios.Workload) { w.Hold, w.Threads = nemesis.TTLs(1.5), 2 }

// overlappingReleases has a second thread acquire through the same lock object while the first is
// still releasing. By then the object's state, a token or a renewer, belongs to the second:
//
//	0.45    the first thread's release has deleted the key; its reply is slow
//	0.455   the second is granted the lock
//	0.48    the first gets the reply and cleans up, or times out and sends the release again
func overlappingReleases(base *scenarios.Scenario, lock impl.Spec, h *history.History, points []point) (out []plan) {
	if lock.OneCall || lock.Quorum || lock.Kind != impl.KindMutex {
		return nil
	}
	last := endOfFirstRelease(h, points)
	if last.cmd == "" {
		return nil
	}
	for _, by := range []float64{gap, slowDurations[0]} {
		b := strikeAt(last, slowReply, cluster.DelayReply, by)
		b.detail = " (beside a second thread)"
		p := stage(base, b)
		w := &p.scenario.Workload
		p.scenario.Clients, w.Threads, w.Stagger = 1, 3, nemesis.TTLs(inTTLs(last.t, h.Header.TTL, gap/6))
		if slices.Contains(lock.Abilities, impl.AbilityRenews) {
			w.Windows = []scenarios.Window{{From: w.Stagger, To: nemesis.TTLs(1), Hold: nemesis.TTLs(1.5)}}
		}
		out = append(out, p)
	}
	if slices.Contains(lock.Abilities, impl.AbilityRenews) {
		out = append(out, longWorkAfterOverlap(base, last, out[0].scenario.Workload.Stagger))
	}
	return out
}

// longWorkAfterOverlap is such a plan in which nothing excuses a missing renewal. The delay has an end
// in the history, unlike a strike, and no other thread sends commands that could be attempts to renew.
func longWorkAfterOverlap(base *scenarios.Scenario, release point, second nemesis.Span) plan {
	p := stage(base, fault{kind: slowReply, detail: " (before a second thread's long work)", at: release, size: gap, step: nemesis.Step{
		When: release.when, For: nemesis.TTLs(gap / 12),
		Fault: nemesis.Delay{From: []string{release.client}, To: []string{release.node}, Direction: nemesis.Replies, By: nemesis.TTLs(gap)},
	}})
	w := &p.scenario.Workload
	p.scenario.Clients, w.Threads, w.Stagger, w.ExtendUntil = 1, 2, second, second
	w.Windows = []scenarios.Window{{From: second, To: nemesis.TTLs(1), Hold: nemesis.TTLs(1.5), Rest: nemesis.TTLs(1.6)}}
	return p
}

// usagePlan returns the base run with a changed workload and no faults.
func usagePlan(base *scenarios.Scenario, how string, change func(*scenarios.Workload)) plan {
	p := stage(base, fault{kind: how})
	p.scenario.Nemesis, p.scenario.About = nil, "A short run without faults: "+how+"."
	p.scenario.Workload.Extend = nemesis.Span{}
	change(&p.scenario.Workload)
	return p
}

// lostBesideThreads deletes one thread's lease, which a renewer would otherwise keep forever. It does
// so in the second hold, so that a restarted counter does not issue the same token again:
//
//	0.1    the second thread is granted the lock
//	0.21   the node loses its keys; another thread is granted it, and the object has its token
//	0.43   the second learns of its loss, and releases a lock that is not its own
func lostBesideThreads(base *scenarios.Scenario) plan {
	node := cluster.NodeName(1)
	p := stage(base, fault{kind: deletedKeys, detail: " (beside other threads)", loses: true, at: point{node: node, at: math.MaxInt}, step: nemesis.Step{
		When:  nemesis.Trigger{Op: history.Acquire, Type: history.OK, Nth: 2, After: nemesis.TTLs(0.11)},
		Fault: nemesis.Flush{Node: []string{node}},
	}})
	w := &p.scenario.Workload
	p.scenario.Clients, w.Threads, w.Hold, w.Retry, w.Extend = 1, 3, nemesis.TTLs(0.9), nemesis.TTLs(gap), nemesis.Span{}
	w.Windows = []scenarios.Window{{To: nemesis.TTLs(0.05), Hold: nemesis.TTLs(0.02)}}
	return p
}

// longWorkAfter is a short hold, a rest of so many TTLs, and work that outlasts the lease.
func longWorkAfter(base *scenarios.Scenario, rest float64) plan {
	p := usagePlan(base, "long work after a rest", func(w *scenarios.Workload) {
		w.Hold = nemesis.TTLs(1.5)
		w.Windows = []scenarios.Window{{To: nemesis.TTLs(0.3), Hold: nemesis.TTLs(0.02), Rest: nemesis.TTLs(rest)}}
	})
	p.scenario.Clients = 2
	return p
}

// deadAmongHolders crashes the holder of a permit, while more clients than there are permits keep
// working beyond its lease and the liveness bound. They keep alive a key that all holders share.
func deadAmongHolders(base *scenarios.Scenario, permits int) plan {
	p := stage(base, fault{kind: "a holder's crash among busy clients", step: firstHolderDies})
	p.scenario.Clients, p.scenario.Length = min(permits+2, scenarios.MaxClients), nemesis.TTLs(4)
	p.scenario.Workload.Hold = nemesis.TTLs(0.6)
	return p
}
