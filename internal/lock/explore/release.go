package explore

import (
	"context"
	"math"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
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

// plainDeleteIn returns the command with which a release deletes a key whoever owns it, or "".
func plainDeleteIn(points []point) string {
	for _, p := range points {
		isDelete := p.cmd == "DEL" || p.cmd == "UNLINK"
		if isDelete && p.struck == p.cmd+" in "+history.Release {
			return p.cmd
		}
	}
	return ""
}

// lateDelete delays such a command into a rival's hold, unless another plan has already shown that harm. Whatever the
// release has checked before, be it the owner or its own clock, is then out of date. A whole search delays every
// command, but a quick one would miss this one.
func (x *searcher) lateDelete() []plan {
	if x.plainDelete == "" || x.sorter.bugs[checks.Name(checks.Ownership, checker.ForeignDelete)] {
		return nil
	}
	p := x.callPlan(history.Release, callState{
		name:    "whose " + x.plainDelete + " arrives while another has the lock",
		arrange: func(c triedCall) { c.delayIntoRivalsHold(x.plainDelete) },
	}, "")
	p.triesCall = false // it is no further state of the call
	return []plan{p}
}

// renewalsInRelease lets a renewal reach the node just after the release, where it finds no key.
// Either the renewal is slow, or the release's reply. That happens in the second hold, when the
// scripts are loaded and an ordinary release has been seen.
//
// On one connection the two keep their order, unless the server lacks the renewal's script:
//
//	0.8   c1 renews for the first time; its EVALSHA is slow
//	0.81  its release waits behind that
//	0.83  the node answers NOSCRIPT and deletes the key; then the EVAL arrives
func (x *searcher) renewalsInRelease(
	ctx context.Context, base *scenarios.Scenario, h *history.History, points []point,
) ([]plan, error) {
	if h.Header.Nodes != 1 || !h.Header.Has(impl.AbilityRenews) || !h.Header.Has(impl.AbilityLost) {
		return nil, nil
	}
	first, err := x.firstRenewal(ctx, base, points)
	if err != nil {
		return nil, err
	}
	client, renewal := cluster.ClientName(1), 0.5 // the most usual interval, if no renewal was seen
	if first.cmd != "" {
		renewal = max(inTTLs(first.t, h.Header.TTL, 0), gap)
	}
	near := func(offset float64) nemesis.Span { return nemesis.TTLs(math.Round((renewal+offset)*1000) / 1000) }
	overlap := func(kind string, deed cluster.Deed, firstHold, hold nemesis.Span) plan {
		when := grantOf(2)
		when.After = near(-gap / 2)
		p := stage(base, fault{kind: kind, timed: true, step: nemesis.Step{
			When: when, Fault: nemesis.Strike{Client: client, Node: cluster.NodeName(1), Deed: deed, By: nemesis.TTLs(gap)},
		}})
		w := &p.scenario.Workload
		p.scenario.Clients, w.Hold, w.Extend = 1, hold, nemesis.Span{}
		w.Windows = []scenarios.Window{{To: nemesis.TTLs(0.05), Hold: firstHold}}
		return p
	}
	plans := []plan{
		overlap("a renewal during a release", cluster.DelayReply, near(gap), near(-gap/3)),
		overlap("a release during a renewal", cluster.DelayRequest, near(gap), near(gap/3)),
	}
	if first.cmd == "EVALSHA" {
		const kind = "a release during the first renewal"
		plans = append(plans, overlap(kind, cluster.DelayRequest, nemesis.TTLs(gap/3), near(gap/3)))
	}
	return plans, nil
}

// firstRenewal returns the first command with which c1 renews its lease, or the zero value. The holds of the base run
// end before half a TTL, so a lock that renews later needs one more run.
func (x *searcher) firstRenewal(ctx context.Context, calm *scenarios.Scenario, points []point) (point, error) {
	isRenewal := func(p point) bool { return p.client == cluster.ClientName(1) && p.renews && !p.calling && p.cmd != "" }
	canRun := x.findings.Topology == cluster.Single && (x.Runs == 0 || x.findings.Plans < x.Runs)
	if canRun && !slices.ContainsFunc(points, isRenewal) {
		base := *calm
		base.Name += "-long-hold"
		base.Clients, base.Length = 1, nemesis.TTLs(1)
		base.Workload.Hold, base.Workload.Extend = nemesis.TTLs(0.95), nemesis.Span{}
		p := newPlan(&base)
		x.plan(1)
		res, err := x.runBase(ctx, p, false)
		h := res.Recorded
		x.take(p, res.Run)
		if err != nil || h == nil {
			return point{}, err
		}
		points = pointsOf(h)
	}
	if i := slices.IndexFunc(points, isRenewal); i >= 0 {
		return points[i], nil
	}
	return point{}, nil
}
