package model

import (
	"cmp"
	"fmt"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// cause is one kind of failure.
type cause struct {
	name string
	// of is what it affects, as named in the table.
	of string
	// rate returns the configured rate. It is nil for causes that have a log.
	rate func(*Causes) *Rate
	// onNodes is set if the rate is per node.
	onNodes bool
	// replicated is set if it needs a replica, and so applies only to single-node locks.
	replicated bool
	// early, if not nil, returns the window after a grant in which nearly all harm occurs. Half of the
	// trials sample that window.
	early func(Rate) time.Duration
	fault func(node string, r Rate) (f nemesis.Fault, lasts time.Duration)
	// before, if not nil, returns a fault that is already active when the main one is injected.
	before func(Rate) nemesis.Fault
	// bound allows the fault, up to a size, in the search for simultaneous faults.
	bound func(b *bounds.Bounds, size time.Duration)
}

// victim is the client whose hold gets the fault.
const victim = "c1"

var pausing = &cause{name: "pauses", of: "client",
	bound: func(b *bounds.Bounds, size time.Duration) { b.Pause = size },
	fault: func(_ string, r Rate) (nemesis.Fault, time.Duration) { return nemesis.Pause{Client: victim}, r.Size },
}

// working injects no fault: a hold may outlive its lease by itself.
var working = &cause{name: "long work", of: "hold"}

// The names of the causes that the search for simultaneous faults treats specially.
const restarts, clockSteps = "restarts", "clock-steps"

// causes in the order of the table.
var causes = []*cause{
	working,
	pausing,
	{name: restarts, of: "node", rate: func(c *Causes) *Rate { return &c.Restarts }, onNodes: true,
		bound: func(b *bounds.Bounds, size time.Duration) {
			b.Crash = bounds.Crash{Nodes: 1, AOF: "none", DownAtLeast: size}
		},
		fault: func(node string, r Rate) (nemesis.Fault, time.Duration) {
			return nemesis.Kill{Node: []string{node}, Data: cluster.Lose}, r.Size
		}},
	{name: "failovers", of: "primary", rate: func(c *Causes) *Rate { return &c.Failovers }, replicated: true,
		bound: func(b *bounds.Bounds, size time.Duration) { b.Failover.Lag = size },
		early: func(r Rate) time.Duration { return r.Size + 2*time.Millisecond },
		fault: func(string, Rate) (nemesis.Fault, time.Duration) { return nemesis.Failover{}, 0 },
		before: func(r Rate) nemesis.Fault {
			return nemesis.Delay{From: []string{"primary"}, To: []string{"replicas"}, Direction: nemesis.Requests, By: nemesis.Span{Fixed: r.Size}}
		}},
	{name: clockSteps, of: "node", rate: func(c *Causes) *Rate { return &c.Clocks }, onNodes: true,
		bound: func(b *bounds.Bounds, size time.Duration) { b.ClockStep = bounds.Step{By: size, Nodes: 1} },
		fault: func(node string, r Rate) (nemesis.Fault, time.Duration) {
			return nemesis.Clock{Node: []string{node}, Jump: nemesis.Span{Fixed: r.Size}}, 0
		}},
	{name: "partitions", of: "client", rate: func(c *Causes) *Rate { return &c.Partitions },
		bound: func(b *bounds.Bounds, size time.Duration) { b.CutOff = size },
		fault: func(_ string, r Rate) (nemesis.Fault, time.Duration) {
			return nemesis.Cut{From: []string{victim}, To: []string{"nodes"}, Direction: nemesis.Both, Mode: cluster.Drop}, r.Size
		}},
}

// appliesTo reports whether the question includes the cause and it can affect the lock.
func (c *cause) appliesTo(q Question, lock impl.Spec) bool {
	if c == working {
		return q.varied() || q.long(q.Use.Hold)
	}
	hasReplica := !lock.Quorum && lock.Store == ""
	return (c.rate == nil || c.rate(&q.Causes).Yearly > 0) && (hasReplica || !c.replicated)
}

// nodesOf returns how many nodes a lock uses.
func (q Question) nodesOf(lock impl.Spec) int {
	switch {
	case lock.Store != "":
		return new(scenarios.Scenario).NodesOf(cluster.Topology(lock.Store))
	case lock.Quorum:
		return q.voters(lock)
	}
	return 1
}

// voters returns the number of nodes that a lock has if it needs a quorum.
func (q Question) voters(lock impl.Spec) int {
	return cmp.Or(q.Nodes, lock.Nodes, bounds.Default().Nodes)
}

// elects reports whether the runs of a part have servers that elect their primary.
func (p *part) elects() bool {
	return p.topology() == cluster.Sentinel || p.topology() == cluster.RedisCluster
}

func (p *part) topology() cluster.Topology {
	switch {
	case p.lock.Store != "":
		return cluster.Topology(p.lock.Store)
	case p.lock.Quorum:
		return cluster.Independent
	case p.question.Topology != "":
		return p.question.Topology
	case p.cause.replicated:
		return cluster.Replicated
	}
	return cluster.Single
}

func nodeName(i int) string { return fmt.Sprintf("n%d", i+1) }
