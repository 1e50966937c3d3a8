package explore

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/history"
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
		if p.at < end && p.client == client && p.calling && p.fires {
			last = p
		}
	}
	return last
}

// lateRelease delays a release until its sender holds the lock again, if that reuses its token.
// In other plans a waiter usually gets the lock first.
//
//	0.45  c1 sends its release, and later stops waiting for the reply
//	1.0   its key expires, and it acquires again
//	1.85  the release arrives; c2 starts
func lateRelease(base *scenarios.Scenario, lock impl.Spec, h *history.History, points []point) []plan {
	const delay = 1.4
	last := endOfFirstRelease(h, points)
	if lock.Quorum || lock.Kind != impl.KindMutex || last.cmd == "" || !reusesToken(h, last.client) {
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
