// Package draw draws the runs of a random test from a seed: their parameters, their workloads and their faults. It is
// the only generator of random runs of locks. The command run, the gate's drawn plans and the tests for false
// positives all use it.
//
// A test has two kinds of run. [Short] lasts a few TTLs, draws its own workload, and has a few kinds of fault, aimed
// at steps of calls and at single messages. Leaving the other kinds out keeps them from hiding what these would show.
// [Long] has one workload and all families of faults at once, for what needs accumulated state or a coincidence.
// [Runs] divides a time limit into both. A test within a team's bounds has only runs of [Within] instead.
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
