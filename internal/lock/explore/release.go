package explore

import (
	"math"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// endOfFirstRelease returns the last point during the first client's first release.
func endOfFirstRelease(h *history.History, points []point) (last point) {
	client := cluster.ClientName(1)
	end := slices.IndexFunc(h.Events, func(e history.Event) bool {
		return e.Op != nil && e.Op.Client == client && e.Op.F == history.Release && e.Op.Type != history.Invoke
	})
	for _, p := range points {
		if p.at < end && p.client == client && p.isInCall() {
			last = p
		}
	}
	return last
}

// lateRelease delays a release until its sender holds the lock again, if that reuses its token.
// In other plans a waiter usually gets the lock first. Of a quorum, one node is enough to show it.
//
//	0.45  c1 sends its release, and later stops waiting for the reply
//	1.0   its key expires, and it acquires again
//	1.85  the release arrives; c2 starts
func lateRelease(base *scenarios.Scenario, lock impl.Spec, h *history.History, points []point) []plan {
	const delay = 1.4
	last := endOfFirstRelease(h, points)
	if lock.Kind != impl.KindMutex || last.cmd == "" || !reusesToken(h, last.client) {
		return nil
	}
	b := strikeAt(last, slowRequest, cluster.DelayRequest, delay)
	b.detail = " (into its sender's next hold)"
	p := stage(base, b)
	w := &p.scenario.Workload
	p.scenario.Clients, p.scenario.Length = 2, nemesis.TTLs(2.4)
	w.Stagger = nemesis.TTLs(inTTLs(last.t, h.Header.TTL, delay))
	w.Windows = []scenarios.Window{{From: nemesis.TTLs(0.4), To: p.scenario.Length, Client: last.client, Hold: nemesis.TTLs(0.7), Rest: nemesis.TTLs(0.01)}}
	return []plan{p}
}

// reusesToken reports whether a client was granted the lock several times with a single token.
func reusesToken(h *history.History, client string) bool {
	grants, tokens := 0, map[string]bool{}
	for _, e := range h.Events {
		if op := e.Op; op != nil && op.Client == client && op.F == history.Acquire && op.Type == history.OK {
			grants++
		}
		if e.Server != nil && strings.HasPrefix(e.Server.Owner, client+"#") {
			tokens[e.Server.Owner] = true
		}
	}
	return grants > 1 && len(tokens) == 1
}

// renewalsInRelease lets a renewal reach the node just after the release, where it finds no key.
// Either the renewal is slow, or the release's reply. That happens in the second hold, when the
// scripts are loaded and an ordinary release has been seen.
func renewalsInRelease(base *scenarios.Scenario, h *history.History, points []point) []plan {
	if h.Header.Nodes != 1 || !h.Header.Has(impl.AbilityRenews) || !h.Header.Has(impl.AbilityLost) {
		return nil
	}
	client, renewal := cluster.ClientName(1), 0.5 // the usual interval among those that the base run is too short for
	if i := slices.IndexFunc(points, func(p point) bool { return p.client == client && p.renews && !p.calling && p.cmd != "" }); i >= 0 {
		renewal = max(inTTLs(points[i].t, h.Header.TTL, 0), gap)
	}
	near := func(offset float64) nemesis.Span { return nemesis.TTLs(math.Round((renewal+offset)*1000) / 1000) }
	overlap := func(kind string, deed cluster.Deed, hold nemesis.Span) plan {
		when := grantOf(2)
		when.After = near(-gap / 2)
		p := stage(base, fault{kind: kind, timed: true, step: nemesis.Step{
			When: when, Fault: nemesis.Strike{Client: client, Node: cluster.NodeName(1), Deed: deed, By: nemesis.TTLs(gap)},
		}})
		w := &p.scenario.Workload
		p.scenario.Clients, w.Hold, w.Extend = 1, hold, nemesis.Span{}
		w.Windows = []scenarios.Window{{To: nemesis.TTLs(0.05), Hold: near(gap)}}
		return p
	}
	return []plan{
		overlap("a renewal during a release", cluster.DelayReply, near(-gap/3)),
		overlap("a release during a renewal", cluster.DelayRequest, near(gap/3)),
	}
}
