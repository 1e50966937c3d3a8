package explore

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// This file has the faults for a lock on another store than Redis. They start at the steps of its calls, and
// strike whole links and servers. Those at single requests are in requests.go.

// waiting is the point at which a client has had time to join the queue of a lock that another holds.
const waiting = "waiting"

// joinTime is the time from an acquire's invocation to that point, in TTLs.
const joinTime = 0.05

// lostProposal is added to the liveness bound of an ensemble. etcd fails a request that a deposed leader has dropped
// only after 5 s and two election timeouts, and no client can know that sooner.
const lostProposal = 7 * time.Second

var allNodes = []string{"nodes"}

// withWaiters returns the points of a run on such a store, and one more for each acquire that waits.
func withWaiters(h *history.History, points []point) (out []point) {
	after := nemesis.TTLs(joinTime)
	for _, p := range points {
		p.servers = h.Header.Nodes
		joined := p.t + int64(after.Of(h.Header.TTL))
		if !p.invoke || p.when.Op != history.Acquire || returnsBefore(h, p, joined) {
			out = append(out, p)
			continue
		}
		p.reply = "taken" // a fault may do something else than in an acquire of a free lock
		waiter := p
		waiter.t, waiter.struck, waiter.when.After = joined, waiting, after
		waiter.invoke, waiter.calling = false, true
		out = append(out, p, waiter)
	}
	return out
}

// returnsBefore reports whether the call that is invoked at a point ends before a time.
func returnsBefore(h *history.History, invoked point, t int64) bool {
	return slices.ContainsFunc(h.Events[invoked.at+1:], func(e history.Event) bool {
		return e.T < t && e.Op != nil && e.Op.Client == invoked.client && e.Op.F == invoked.when.Op
	})
}

// storeFaultsAt returns the faults of links and servers for a point.
func storeFaultsAt(p point) (out []fault) {
	isInjectionPoint := p.invoke || p.struck == granted || p.struck == waiting
	if p.servers == 0 || !isInjectionPoint {
		return nil
	}
	out = slices.Concat(linkFaults(p.client), serverFaults(p.servers))
	if p.invoke {
		out = append(out, messageFaults(p.client)...)
	}
	for i := range out {
		out[i].at, out[i].step.When = p, p.when
	}
	return out
}

func lasting(b fault, f nemesis.Fault, ttls float64) fault {
	b.step = nemesis.Step{Fault: f, For: nemesis.TTLs(ttls)}
	return b
}

// linkFaults break the connections of a client, or silence them.
func linkFaults(client string) []fault {
	cut := nemesis.Cut{From: []string{client}, To: allNodes, Mode: cluster.Reset}
	out := []fault{lasting(fault{kind: connectionReset, aborts: true}, cut, silence)}
	cut.Mode = cluster.Drop
	for _, length := range stalls {
		out = append(out, lasting(fault{kind: cutOffFromAll, size: length, late: true}, cut, length))
	}
	return out
}

// messageFaults lose or delay what a client sends and receives at the start of a call.
func messageFaults(client string) []fault {
	from := []string{client}
	lost := nemesis.Cut{From: from, To: allNodes, Direction: nemesis.Replies, Mode: cluster.Drop}
	out := []fault{lasting(fault{kind: lostReply, late: true}, lost, silence)}
	for _, by := range slowDurations {
		delay := nemesis.Delay{From: from, To: allNodes, Direction: nemesis.Requests, By: nemesis.TTLs(by)}
		out = append(out, lasting(fault{kind: slowRequest, size: by, late: true}, delay, silence))
		delay.Direction = nemesis.Replies
		out = append(out, lasting(fault{kind: slowReply, size: by, late: true}, delay, silence))
	}
	return out
}

// serverFaults stall and restart a store's only server. If it has several, they strike the leader, and all at once.
func serverFaults(servers int) (out []fault) {
	add := func(stall, restart string, nodes []string) {
		for _, length := range stalls {
			out = append(out, lasting(fault{kind: stall, size: length, late: true}, nemesis.Stall{Node: nodes}, length))
		}
		kill := nemesis.Kill{Node: nodes, Data: cluster.Keep}
		out = append(out, lasting(fault{kind: restart, aborts: true}, kill, downtime))
	}
	if servers == 1 {
		add(nodeStall, nodeRestart, allNodes)
		return out
	}
	leader := []string{"leader"}
	add(leaderStall, leaderRestart, leader)
	add("stall of all nodes", "restart of all nodes", allNodes)
	for _, length := range stalls {
		// The clients still reach it, and it goes on for a while as if it were the leader.
		cut := nemesis.Cut{From: leader, To: []string{"followers"}, Mode: cluster.Drop}
		out = append(out, lasting(fault{kind: "isolated leader", size: length, late: true}, cut, length))
	}
	return out
}

// sessionFaults returns the plans that disturb a holder whose work outlasts its first lease. No base run shows when
// such a lock renews, so the longer faults cover every moment of a lease.
func sessionFaults(base *scenarios.Scenario, h *history.History) (out []plan) {
	for _, b := range slices.Concat(linkFaults(cluster.ClientName(1)), serverFaults(h.Header.Nodes)) {
		b.kind, b.timed = b.kind+" in long work", true
		p := inLongWork(base, b)
		p.scenario.Workload.Hold = nemesis.TTLs(2.2) // a lease that the fault has ended is then contested
		out = append(out, p)
	}
	return out
}
