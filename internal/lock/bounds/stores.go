package bounds

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
)

// This file has what differs for a lock on etcd, ZooKeeper or PostgreSQL. No trace shows its commands, but the
// simulator reports when it has sent something: the last request before the grant stands for the vote, and each one
// during the hold for a renewal.

// maxRequests is the number of requests in one TTL up to which faults strike at each of them.
const maxRequests = 4

// burstGap separates two requests. What follows sooner belongs to the first, as an acknowledgment does.
const burstGap = 20 * time.Millisecond

// pollInterval is how late a rival may be that polls inside its library. No trace shows when it could have got in,
// so a limit keeps that distance.
const pollInterval = 100 * time.Millisecond

// leader is the target of a fault that strikes whichever member leads.
const leader = "leader"

// onStore returns the bounds without what does not apply to such a store.
func (b Bounds) onStore(t cluster.Topology) Bounds {
	if t.HasLeader() && b.Failover.Lag > 0 && b.Crash.Nodes == 0 {
		b.Crash = Crash{Nodes: 1, DownAtLeast: b.Failover.DownAtLeast}
	}
	b.Failover = Failover{}
	if t.HasLeader() { // their leases follow the monotonic clock, whose rate holdfast cannot change
		b.ClockRate = 0
	}
	if b.Crash.Nodes > 0 {
		b.Crash.AOF = "always"
	}
	return b
}

// storeAssumptions explains what [Bounds.onStore] has changed.
func (d deployment) storeAssumptions(asked Bounds) (assumptions []string) {
	if asked.Failover.Lag > 0 && d.topology.HasLeader() {
		assumptions = append(assumptions, "a majority has every grant, so a failover is only a crash of the leader")
	}
	if asked.Crash.Nodes > 0 && asked.Crash.AOF != "always" {
		assumptions = append(assumptions, "a grant is on disk before it is acknowledged, so a crash loses none")
	}
	return assumptions
}

// members returns the nodes that a step or a crash strikes, given how many it may.
func (s script) members(at placement, most int) []string {
	isCrash := func(f sizedFault) bool { return f.fault == FaultCrash }
	switch {
	case most >= s.nodes:
		return nodeNames(1, s.nodes)
	case at.member > 0:
		names := nodeNames(1, s.nodes)
		return slices.Sorted(slices.Values(slices.Concat(names, names)[at.member-1:][:most]))
	case most > 1, at.fault == FaultClockStep && slices.ContainsFunc(s.faults, isCrash): // there may be no leader then
		return nodeNames(1, most)
	}
	return []string{leader}
}

// readRequests takes the vote and the renewals from the times at which the holder has sent something.
func (t *timeline) readRequests(times []int64, atAcquire nemesis.Trigger, calledAt, ttl time.Duration) {
	sentAfter := func(event nemesis.Trigger, eventAt, at time.Duration) command {
		event.After = span(at - eventAt + time.Microsecond)
		return command{at: at, trigger: event}
	}
	t.isUntraced = true
	previous := t.granted
	for _, sent := range times {
		switch at := time.Duration(sent); {
		case at < calledAt || t.granted == 0:
		case at < t.granted:
			t.vote = new(sentAfter(atAcquire, calledAt, at))
		case at < t.released:
			if at-previous > burstGap {
				t.renewals = append(t.renewals, sentAfter(t.atGrant, t.granted, at))
			}
			previous = at
		}
	}
	for _, renewal := range t.renewals {
		if renewal.at < t.granted+ttl {
			t.requests++
		}
	}
}

// aimedRenewals returns the number of renewals at which faults strike. The renewals in a trace are all alike, but
// any other request may be a mere ping.
func (t *timeline) aimedRenewals() int {
	if t.isUntraced {
		return min(t.requests, maxRequests)
	}
	return min(len(t.renewals), 1)
}

// hidesRenewals reports whether a renewal may happen at a moment at which no fault is aimed.
func (t *timeline) hidesRenewals() bool { return t.vote == nil || t.requests > maxRequests }

// withWaitingRival returns the script with a rival that asks from the grant until the hold should be over.
func (s script) withWaitingRival() script {
	s.rival, s.polls = justAfter(s.calm.granted), true
	end := s.calm.granted + s.work
	for _, f := range s.faults {
		if f.fault.delaysHolder() {
			end += f.size
		}
	}
	s.length = end.Truncate(time.Second) + 2*time.Second
	return s
}

// wasContested reports whether that rival has waited throughout the hold. It has not if it got the lock first.
func (s script) wasContested(t *timeline) bool {
	return t.granted > 0 && t.rivalGranted > t.granted && t.believed <= s.length && t.wrote <= s.length
}
