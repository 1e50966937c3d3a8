package draw

import (
	"cmp"
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// defaultInterval is the default of [Options.Interval] in a long run.
const defaultInterval milliTTLs = 2000

// longFamilies are the families of a long run. The faults of the others strike one call, and would be lost among these.
var longFamilies = []family.Family{
	family.Partition, family.Failover, family.Clock, family.Pause, family.Kill, family.Slow,
}

// Long returns a scenario with all selected families of faults at once, and the families that the world supports.
//
// Each family has its own schedule: it waits, injects a fault, heals it, and waits again. The schedules know nothing
// of each other, so their faults overlap:
//
//	partition   ---======-------====------
//	clock       ------=====---------===---
//	pause       -===------======-------==-
//
// Each family also has its own random stream. Leaving one out therefore does not move the others, and a longer
// run begins like a shorter one.
func Long(s *scenarios.Scenario, o Options) (*scenarios.Scenario, []family.Family) {
	g := newUsualGenerator(s, o)
	var plan nemesis.Plan
	var supported []family.Family
	for _, f := range longFamilies {
		if !slices.Contains(o.Families, f) {
			continue
		}
		g.source = newSource(o.Seed, string(f))
		if shapes := g.supportedShapes(f); len(shapes) > 0 {
			plan = append(plan, g.schedule(shapes)...)
			supported = append(supported, f)
		}
	}
	g.run.Nemesis = append(g.run.Nemesis, inOrderOfTime(plan)...)
	return g.run, supported
}

// newUsualGenerator returns a generator whose run has the usual nodes and workload, unless the scenario states them.
func newUsualGenerator(s *scenarios.Scenario, o Options) *generator {
	g := newGenerator(s, o)
	if s.Drawn.Nodes && o.Lock.Quorum && o.Topology != cluster.Replicated {
		g.deploy(cluster.Independent, 0)
	} else if s.Drawn.Nodes {
		g.deploy(cluster.Replicated, 3)
	}
	g.fixDeployment()
	if s.Drawn.Workload {
		g.setUsualWorkload()
		g.run.Suit(o.Lock)
	}
	return g
}

func inOrderOfTime(plan nemesis.Plan) nemesis.Plan {
	slices.SortStableFunc(plan, func(a, b nemesis.Step) int { return cmp.Compare(a.When.At.TTLs, b.When.At.TTLs) })
	return plan
}

// shortest is the least duration of a fault in a long run, and the unit of all its durations.
const shortest milliTTLs = 50

// schedule draws one fault after another until the run ends.
func (g *generator) schedule(shapes []shape) (plan nemesis.Plan) {
	for now, end := milliTTLs(0), g.length(); ; {
		now += g.wait()
		if now+shortest > end {
			return plan
		}
		s := pick(g, shapes...)
		fault, trigger := s.draw(g)
		if fault == nil {
			continue
		}
		lasts := min(shortest*g.between(1, s.longest/shortest), end-now)
		trigger.At = now.span()
		step := nemesis.Step{When: trigger, Fault: fault}
		if !isInstant(fault) {
			step.For = lasts.span()
		}
		plan = append(plan, step)
		now += lasts
	}
}

func (g *generator) length() milliTTLs { return g.inMilliTTLs(g.run.Length.Of(g.TTL)) }

// wait draws the time from the healing of a fault to the next fault of its family.
func (g *generator) wait() milliTTLs {
	interval := defaultInterval
	if g.Interval > 0 {
		interval = g.inMilliTTLs(g.Interval)
	}
	return g.between(1, max(2*interval, 1))
}
