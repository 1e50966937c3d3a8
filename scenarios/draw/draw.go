// Package draw draws the runs of a random test from a seed: their parameters, their workloads and their faults. It is
// the only generator of random runs of locks. The command run, the gate's drawn plans and the tests for false
// positives all use it.
//
// A test has two kinds of run. [Short] lasts a few TTLs, draws its own workload, and has a few kinds of fault, aimed
// at steps of calls and at single messages. Leaving the other kinds out keeps them from hiding what these would show.
// [Long] has one workload and all families of faults at once, for what needs accumulated state or a coincidence.
// [Runs] divides a time limit into both. Two of its first short runs are tours, in which every family strikes a hold.
// A test within a team's bounds has only runs of [Within] instead.
//
// A short run lasts 1.5 to 4 TTLs. It draws a TTL of 0.8 to 10 s, unless the TTL is given, the interval between faults
// is in seconds, or the run has real servers or elections. It has one node or a primary with a replica, or three to
// five nodes for a quorum lock. In a long run, four clients contend while the first six families strike on schedules of
// their own. A scenario file keeps what it states:
//
//   - With topology, nodes or servers, a run draws its TTL, its workload and its faults.
//   - With workload or clients, a run draws only its faults.
//   - With nemesis or windows, every run is a long one, because the file has a timeline. So it is with a coverage
//     beyond contention and fault-overlaps-op, which every run must then meet.
//
// A partition makes two halves, a bridge between them, or a ring in which each party reaches another majority. It may
// also isolate one party, the primary with its clients, or a minority, or drop only requests or replies. A clock jumps
// by 0.01 to 2 TTLs, or runs at 0.5 to 2 times real time. A slow link adds 0.005 to 1.1 TTLs.
//
// The generator reads only what a lock declares or shows, and never its name, so a mutant gets the runs of its
// original. The result is an ordinary scenario, which can be saved and shrunk like any other.
//
// To add a shape of fault, add a row with its weight to shapesOf in shapes.go, and the function that draws it. That
// changes the plan of every seed.
package draw

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Options describe the run that is drawn.
type Options struct {
	Seed uint64
	Lock impl.Spec
	TTL  time.Duration
	// IsUsualTTL is true if the lock is used with that TTL. Otherwise a waiter may poll as is fit for a longer one.
	IsUsualTTL bool
	// Topology, if set, replaces the scenario's, and is not drawn. Nodes does the same for the number of nodes.
	Topology cluster.Topology
	Nodes    int
	// Families are the families of faults to draw from.
	Families []family.Family
	// Interval is the mean wait of a family between healing a fault and injecting the next. If it is zero, a long run
	// has two TTLs, and a short run draws the number of its faults.
	Interval time.Duration
	// Supports reports whether the world can run a scenario with this lock.
	Supports func(*scenarios.Scenario) bool
}

// milliTTLs is a duration in thousandths of a TTL. Integers give the same run on every processor.
type milliTTLs int

func (m milliTTLs) span() nemesis.Span { return nemesis.TTLs(float64(m) / 1000) }

func (o Options) inMilliTTLs(d time.Duration) milliTTLs { return milliTTLs(d / max(o.TTL/1000, 1)) }

// generator draws one run.
type generator struct {
	Options
	source
	// run is the scenario that is being drawn.
	run *scenarios.Scenario
	// crashed counts the clients that were terminated. They do not come back.
	crashed int

	// target is the client that the next fault of a short run is about. In a long run it is empty, and each fault
	// draws its own.
	target string
	// longWork is when the work begins that may outlast a lease, or negative if the run has none.
	longWork milliTTLs
	// hasLasting is true once a fault lasts for the whole run.
	hasLasting bool
}

// newGenerator returns a generator for a copy of a scenario, without its random nemesis.
func newGenerator(s *scenarios.Scenario, o Options) *generator {
	run := *s
	run.Random, run.Drawn, run.Nemesis = nil, scenarios.Drawn{}, slices.Clip(s.Nemesis)
	return &generator{Options: o, run: &run, longWork: -1}
}

// deploy sets the topology and the number of nodes, except for what the options have fixed. Zero nodes are the
// topology's default.
func (g *generator) deploy(topology cluster.Topology, nodes int) {
	if g.Topology != "" && g.Topology != topology {
		topology, nodes = g.Topology, 0
	}
	if g.Nodes > 0 {
		nodes = g.Nodes
	}
	g.run.Topology = map[string]cluster.Topology{scenarios.Default: topology}
	g.run.Nodes = map[cluster.Topology]int{}
	if nodes > 0 {
		g.run.Nodes[topology] = nodes
	}
}

// fixDeployment takes the topology and the number of nodes from the scenario, where the options have none.
func (g *generator) fixDeployment() {
	if g.Topology == "" {
		g.Topology = g.run.TopologyOf(g.Lock.Name, g.Lock.Quorum)
	}
	if g.Nodes == 0 {
		g.Nodes = g.run.NodesOf(g.Topology)
	}
}

// canInject reports whether the world can execute the run with this one step.
func (g *generator) canInject(step nemesis.Step) bool {
	s := *g.run
	s.Nemesis = nemesis.Plan{step}
	return g.Supports(&s)
}

func (g *generator) has(ability string) bool { return slices.Contains(g.Lock.Abilities, ability) }

// source is a stream of random numbers.
type source struct{ rng *rand.Rand }

// newSource returns the stream of a seed for one purpose. What is drawn for one purpose does not move the others, so
// a flag that fixes one dimension of a run leaves the rest as it was.
func newSource(seed uint64, purpose string) source {
	name := fnv.New64a()
	name.Write([]byte(purpose))
	return source{rand.New(rand.NewPCG(seed, name.Sum64()))}
}

func (s source) intN(n int) int { return s.rng.IntN(n) }

func (s source) oneIn(n int) bool { return s.intN(n) == 0 }

// between draws a duration from least to most, both included.
func (s source) between(least, most milliTTLs) milliTTLs {
	return least + milliTTLs(s.intN(int(most-least)+1))
}

// spanAmong draws one of several durations.
func (s source) spanAmong(among ...milliTTLs) nemesis.Span { return pick(s, among...).span() }

func pick[T any](s interface{ intN(int) int }, among ...T) T { return among[s.intN(len(among))] }
