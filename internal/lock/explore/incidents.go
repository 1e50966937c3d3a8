package explore

import (
	"maps"
	"math"
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

const (
	gracefulShutdown = "graceful shutdown"
	canceledRelease  = "a canceled context before release"
	evictedKey       = "evicted key"
	// maxEvictedKeys limits the plans for a lock that has a key for each holder or waiter.
	maxEvictedKeys = 4
)

// twoNamesOn returns the locks of a workload that holds two at once.
func twoNamesOn(s *scenarios.Scenario) []string {
	names := []string{scenarios.LockName, "stock"}
	if s.Topology[scenarios.Default] == cluster.RedisCluster {
		return play.HashTagged(names)
	}
	return names
}

// incidents returns plans for the circumstances of reported production incidents.
func incidents(base *scenarios.Scenario, lock impl.Spec, h *history.History, points []point) []plan {
	out := slices.Concat(evictions(base, h), slowExtends(base, h, points), lateCleanups(base, h, points))
	if lock.File != "" { // an adapter has no contexts, and a process for each lock object
		return out
	}
	renews := h.Header.Has(impl.AbilityRenews)
	out = append(out, shutdowns(base, renews)...)
	out = append(out, stage(base, fault{kind: canceledRelease, step: nemesis.Step{
		When: grantOf(1), Fault: nemesis.CancelRelease{Client: cluster.ClientName(1)},
	}}))
	if canHoldTwo(lock, h) {
		p := usagePlan(base, "two locks held at once", func(w *scenarios.Workload) {
			w.Locks, w.Hold = twoNamesOn(base), nemesis.TTLs(0.2)
			if renews {
				w.Hold = nemesis.TTLs(1.2) // the second lock may take over the renewer of the first
			}
		})
		p.faults[0].timed = true
		out = append(out, p)
	}
	return out
}

// canHoldTwo reports whether two names give two locks. A lock with a fixed key would wait for itself, and
// only a trace shows that it has none. A manager promises it.
func canHoldTwo(lock impl.Spec, h *history.History) bool {
	isTraced := slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Server != nil })
	return lock.File == "" && lock.Kind == impl.KindMutex && !lock.HasFixedKey() && (isTraced || lock.IsManager)
}

// grantOf triggers when c1 is granted the lock for the nth time.
func grantOf(nth int) nemesis.Trigger {
	return nemesis.Trigger{Op: history.Acquire, Type: history.OK, Client: cluster.ClientName(1), Nth: nth}
}

// shutdowns stop the first holder while it works, and the second client while it waits. A third
// client is there to notice if closing a lock takes away the hold of another.
func shutdowns(base *scenarios.Scenario, renews bool) (out []plan) {
	for i, who := range []string{" of the holder", " of a waiter"} {
		when := grantOf(1)
		when.After = nemesis.TTLs(0.15)
		p := stage(base, fault{kind: gracefulShutdown + who, step: nemesis.Step{When: when, Fault: nemesis.Shutdown{Client: cluster.ClientName(i + 1)}}})
		p.scenario.Clients, p.scenario.Length = max(base.Clients, 3), nemesis.TTLs(1)
		if renews {
			p.scenario.Workload.Windows = []scenarios.Window{{To: nemesis.TTLs(0.05), Hold: nemesis.TTLs(1.5)}}
		}
		out = append(out, p)
	}
	return out
}

// evictions delete one key of a lock that has several, on every node, during the first hold.
func evictions(base *scenarios.Scenario, h *history.History) (out []plan) {
	const during = 0.25 // TTLs after the grant: others wait by then
	exists, until := map[string]bool{}, int64(math.MaxInt64)
	for _, e := range h.Events {
		if e.T > until {
			break
		}
		if e.Server != nil && e.Server.Node == cluster.NodeName(1) {
			exists[e.Server.Key] = e.Server.PTTL != -2
		} else if grantOf(1).Matches(e) {
			until = min(until, e.T+int64(nemesis.TTLs(during).Of(h.Header.TTL)))
		}
	}
	maps.DeleteFunc(exists, func(_ string, there bool) bool { return !there })
	if len(exists) < 2 {
		return nil
	}
	when := grantOf(1)
	when.After = nemesis.TTLs(during)
	for _, key := range slices.Sorted(maps.Keys(exists))[:min(len(exists), maxEvictedKeys)] {
		out = append(out, stage(base, fault{kind: evictedKey, detail: " (" + key + ")", loses: true, at: point{at: math.MaxInt},
			step: nemesis.Step{When: when, Fault: nemesis.Evict{Node: others("", h.Header.Nodes), Key: key}}}))
	}
	return out
}

// slowExtends delay the reply to the first extend and to the first renewal, in work that
// outlasts the lease. A lock that reports the end of its lease must do so while it waits.
func slowExtends(base *scenarios.Scenario, h *history.History, points []point) (out []plan) {
	if !h.Header.Has(impl.AbilityUntil) && !h.Header.Has(impl.AbilityLost) {
		return nil
	}
	for _, byHand := range []bool{true, false} {
		i := slices.IndexFunc(points, func(p point) bool {
			return p.client == cluster.ClientName(1) && p.renews && p.cmd != "" && p.fires && p.calling == byHand
		})
		if i < 0 {
			continue
		}
		for _, by := range []float64{0.25, 1.2} {
			b := strikeAt(points[i], slowReply, cluster.DelayReply, by)
			b.detail = " (in long work)"
			p := stage(base, b)
			p.scenario.Workload.Windows = []scenarios.Window{{To: nemesis.TTLs(0.05), Hold: nemesis.TTLs(2)}}
			out = append(out, p)
		}
	}
	return out
}

// lateCleanups delay what a waiter sends after its first refusal until that waiter holds the
// lock. Other slow requests arrive during such a hold only by chance.
//
//	0.1    c2 is refused, and sends a cleanup with its token; that request is slow
//	0.45   c1 releases, and stays away
//	0.6    c2 has stopped waiting for the reply, tries again with that token, and is granted the lock
//	1.05   the cleanup arrives and deletes the key; c1 is back
func lateCleanups(base *scenarios.Scenario, h *history.History, points []point) (out []plan) {
	const delay, maxPlans = 0.95, 2
	holder, waiter := cluster.ClientName(1), cluster.ClientName(2)
	asked := firstAcquire(h, points, waiter)
	seen := map[int]bool{}
	for i, at := range asked {
		if i > 0 && !seen[at.site] && len(out) < maxPlans {
			b := strikeAt(at, slowRequest, cluster.DelayRequest, delay)
			b.detail = " (into its sender's hold)"
			p := stage(base, b)
			p.scenario.Length, p.scenario.Workload.Extend = nemesis.TTLs(1.5), nemesis.Span{} // an extend would notice the loss
			p.scenario.Workload.Windows = []scenarios.Window{
				{To: nemesis.TTLs(0.5), Client: holder, Rest: nemesis.TTLs(0.55)},
				{To: nemesis.TTLs(1), Client: waiter, Hold: nemesis.TTLs(0.8)},
			}
			out = append(out, p)
		}
		seen[at.site] = true
	}
	return out
}
