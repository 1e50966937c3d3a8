package checker

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// stuckLocks finds locks that were free but not granted, except those already reported in shown.
func (f evidence) stuckLocks(shown []Found) []Found {
	bound := int64(f.History.Header.LivenessBound)
	if bound <= 0 || f.Untraced() != "" {
		return nil
	}
	var found []Found
	for _, lock := range f.Locks {
		if !slices.ContainsFunc(shown, func(v Found) bool { return v.Kind == NoGrant && f.History.Events[v.Roles[RoleVictim]].Op.Lock == lock }) {
			found = append(found, f.demandFor(lock, 0).stuckIntervals(bound)...)
		}
	}
	return found
}

// stuckIntervals finds intervals, in any phase, in which a client was refused a free lock for longer
// than the bound, although no fault affected the client and a quorum of nodes answered it. A lock
// that an unresponsive minority blocks, or that never recovers from a fault, has failed, whatever
// the run's coverage:
//
//	0    n4 and n5 fall silent for c1, of five nodes
//	0.1  c1 asks, and fails for want of an answer
//	...  and again, up to 40: nobody held the lock, and three nodes would have been enough
//
// Keys left by a client that is dead, cut off or slow to clean up block others legitimately, so
// their time does not count. Only the server trace shows them; a lock without one is checked in
// the final phase only.
func (w *lockDemand) stuckIntervals(bound int64) []Found {
	f := w.facts
	var found []Found
	left := sync.OnceValue(w.leftKeys)
	for _, gap := range facts.Outside(w.taken, facts.Interval{To: f.End}) {
		if gap.To-gap.From <= bound {
			continue
		}
		if v, ok := w.within(gap).starvedClient(gap, left(), bound); ok {
			found = append(found, v)
		}
	}
	return found
}

// starvedClient finds the first client that was starved in a gap.
func (w *lockDemand) starvedClient(gap facts.Interval, left []facts.Interval, bound int64) (Found, bool) {
	f := w.facts
	for _, client := range w.clients {
		bound := max(bound, f.deadlineGrace(client, gap)) // one call may hang for as long on a silent node
		for _, able := range facts.Outside(f.outages(client, gap), gap) {
			for _, row := range w.attemptRuns(client, able, bound/promptGrantDivisor) {
				asked := facts.Interval{From: row[0].From, To: row[1].To}
				kept, _ := facts.Covered(facts.Touching(left, asked), asked)
				answering := f.answering(client, asked)
				if asked.To-asked.From-kept > bound && answering >= f.Quorum() {
					although := "nothing kept " + client + " from its nodes"
					if n := f.voters(); answering < n {
						although = fmt.Sprintf("%d of %d nodes answered", answering, n)
					}
					return w.noGrantViolation(row, asked.To, bound, although), true
				}
			}
		}
	}
	return Found{}, false
}

// answering returns the number of nodes that no fault kept from a client during an interval.
func (f evidence) answering(client string, in facts.Interval) int {
	away := map[string]bool{}
	for x := range f.FaultsNear(in.From, in.To) {
		if x.Start >= in.To || x.Felt(f.History.Header.TTL) <= in.From || f.IsNegligible(x.Cost()) {
			continue
		}
		nodes, all := f.affectedNodes(x, client)
		if all {
			return 0
		}
		for _, node := range nodes {
			away[node] = true
		}
	}
	return f.voters() - len(away)
}

// voters returns the number of nodes on which a lock can get a vote. A lock without a quorum uses only one of
// several independent nodes, so the others cannot stand in for that one.
func (f evidence) voters() int {
	if f.Quorum() == 1 && f.History.Header.Topology == "independent" {
		return 1
	}
	return f.History.Header.Nodes
}

// affectedNodes returns the nodes whose communication with a client a fault impairs.
// That is all of them if the fault is on the client or the topology has a primary.
func (f evidence) affectedNodes(x *facts.Fault, client string) (nodes []string, all bool) {
	isOtherClient := func(party string) bool { return party != client && len(f.AcquisitionsOf(party)) > 0 }
	for _, on := range x.On {
		from, to, link := strings.Cut(on, "->")
		switch {
		case from == "resource" || to == "resource":
		case on == client:
			return nil, true
		case isOtherClient(from), isOtherClient(to):
		case f.OneCounts():
			return nil, true
		case from == client:
			nodes = append(nodes, to)
		case to == client || !link:
			nodes = append(nodes, from)
		}
	}
	return nodes, len(x.On) == 0
}

// outages returns the intervals in which fewer than a quorum of nodes answered a client, at least in a gap.
func (f evidence) outages(client string, gap facts.Interval) []facts.Interval {
	var edges []int64
	for x := range f.FaultsNear(gap.From, gap.To) {
		edges = append(edges, x.Start, min(x.Felt(f.History.Header.TTL), f.End))
	}
	slices.Sort(edges)
	edges = slices.Compact(edges)
	var out []facts.Interval
	for i := 1; i < len(edges); i++ {
		if in := (facts.Interval{From: edges[i-1], To: edges[i]}); f.answering(client, in) < f.Quorum() {
			out = append(out, in)
		}
	}
	return out
}

// leftKeys returns the sorted, disjoint intervals in which leftover keys were on enough nodes to
// prevent a quorum. A key is a leftover while none of its client's calls is responsible for it.
func (w *lockDemand) leftKeys() []facts.Interval {
	f := w.facts
	var left []facts.Interval
	for _, p := range f.Keys.Places {
		if !f.Keys.Judged(p) || !f.IsOf(p.Key, w.lock) {
			continue
		}
		calls := map[string][]facts.Interval{}
		steps := f.Keys.ByPlace[p]
		for n, s := range steps {
			if s.Owner == "" {
				continue
			}
			there := facts.Interval{From: s.T, To: f.End}
			if s.PTTL >= 0 {
				there.To = min(there.To, facts.After(s.T, facts.Millis(s.PTTL)))
			}
			if n+1 < len(steps) {
				there.To = min(there.To, steps[n+1].T)
			}
			owner := facts.OwnerOf(s.Owner)
			if _, ok := calls[owner]; !ok {
				calls[owner] = w.callsAt(owner, p.Node)
			}
			left = append(left, facts.Outside(facts.Touching(calls[owner], there), there)...)
		}
	}
	if f.OneCounts() {
		return facts.Deep(left, 1)
	}
	return facts.Deep(left, f.voters()-f.Quorum()+1)
}

// callsAt returns the intervals of a client's calls on the lock that no fault kept from a node.
// During them the client is responsible for its key there.
func (w *lockDemand) callsAt(client, node string) []facts.Interval {
	var calls []facts.Interval
	add := func(from, to int64) {
		if !w.facts.disturbed(client, node, from, to) {
			calls = append(calls, facts.Interval{From: from, To: to})
		}
	}
	for _, a := range w.facts.AcquisitionsOf(client) {
		if a.Lock != w.lock {
			continue
		}
		add(a.Invoked, a.Done)
		if a.ReleaseDoneIndex >= 0 {
			add(a.ReleaseInvoked, a.ReleaseDone)
		}
	}
	return facts.Joined(calls)
}
