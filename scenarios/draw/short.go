package draw

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Short returns a scenario with a few kinds of fault, aimed at steps and at single messages, and the families of those
// kinds. It also draws what [scenarios.Scenario.Drawn] lists. The caller sets the length; see [ShortLength].
func Short(s *scenarios.Scenario, o Options) (*scenarios.Scenario, []family.Family) {
	if isTour(o.Seed) {
		return tour(s, o)
	}
	g := newGenerator(s, o)
	g.run.Coverage = history.Coverage{} // one short run need not cover anything
	if s.Drawn.Nodes {
		g.drawDeployment()
	}
	g.fixDeployment()
	if s.Drawn.Workload {
		g.drawWorkload()
		g.run.Final.Wait = nemesis.TTLs(2)
	}
	g.source = newSource(o.Seed, "faults")
	kinds, families := g.drawKinds()
	g.run.Nemesis = append(g.run.Nemesis, inOrderOfTime(g.drawFaults(kinds))...)
	g.allowForRecovery()
	if w := &g.run.Workload; s.Drawn.Workload {
		w.Strict = w.Threads == 0 && w.Depth == 0 && w.Locks == nil && w.ReleaseRetries == 0
	}
	return g.run, families
}

// familyWeights is how often a short run draws a kind of each family, relative to the others.
var familyWeights = map[family.Family]int{
	family.Partition: 5, family.Failover: 6, family.Clock: 2, family.Pause: 8, family.Kill: 3, family.Slow: 2,
	family.Message: 10, family.Error: 6, family.Cancel: 2,
}

// drawKinds draws up to three shapes that the world supports, and returns them with their families.
func (g *generator) drawKinds() (kinds []shape, families []family.Family) {
	g.target = caller // the shapes depend on the kind of run
	var left []family.Family
	for _, f := range g.Families {
		left = append(left, slices.Repeat([]family.Family{f}, familyWeights[f])...)
	}
	for count := pick(g, 1, 1, 2, 3); len(kinds) < count && len(left) > 0; {
		f := pick(g, left...)
		if shapes := g.supportedShapes(f); len(shapes) > 0 {
			kinds, families = append(kinds, pick(g, shapes...)), append(families, f)
		} else {
			left = slices.DeleteFunc(left, func(other family.Family) bool { return other == f })
		}
	}
	isUnused := func(f family.Family) bool { return !slices.Contains(families, f) }
	return kinds, slices.DeleteFunc(slices.Clone(g.Families), isUnused)
}

// drawFaults draws when faults of the kinds start, and for how long.
func (g *generator) drawFaults(kinds []shape) (plan nemesis.Plan) {
	if len(kinds) == 0 {
		return nil
	}
	length := g.length()
	if g.Interval > 0 {
		for _, kind := range kinds {
			for now := g.wait(); now < length; now += g.wait() {
				lasts := g.duration()
				plan = append(plan, g.incident(kind, g.aim(now), lasts)...)
				now += lasts
			}
		}
		return plan
	}
	for range pick(g, 0, 1, 1, 2, 2, 3, 4, 6) * max(int(length/2500), 1) {
		when := g.aim(pick[milliTTLs](g, 0, 1, 1, 1) * g.between(0, max(length-800, 0)))
		plan = append(plan, g.incident(pick(g, kinds...), when, g.duration())...)
	}
	return plan
}

// duration draws the length of a fault: a blip, a part of a lease, just over a lease, or more.
func (g *generator) duration() milliTTLs {
	bounds := pick(g, [2]milliTTLs{10, 100}, [2]milliTTLs{100, 1000}, [2]milliTTLs{1000, 1100}, [2]milliTTLs{1100, 2000})
	return g.between(bounds[0], bounds[1])
}

// incident returns the steps of one fault of a shape.
func (g *generator) incident(kind shape, when nemesis.Trigger, lasts milliTTLs) (steps nemesis.Plan) {
	fault, own := kind.draw(g)
	if fault == nil {
		return nil
	}
	if kind.longest == untilEnd {
		if g.hasLasting { // two minorities can be a majority
			return nil
		}
		g.hasLasting = true
		return nemesis.Plan{{Fault: fault}}
	}
	if own.Command != "" { // it strikes inside a call, wherever the other faults aim
		at := when.At
		when = g.someCommand()
		when.At = at
	}
	step := nemesis.Step{When: when, Fault: fault}
	if _, refuses := fault.(nemesis.ErrorReply); refuses { // a brief error fails one call, and spares its retry
		lasts = pick(g, 30, 150, 150, 350, lasts)
	}
	if !isInstant(fault) {
		step.For = lasts.span()
	}
	strike, isStrike := fault.(nemesis.Strike)
	if !isStrike {
		return nemesis.Plan{step}
	}
	for _, strike.Node = range g.someNodes() { // a quorum lock shrugs off one lost message
		step.Fault = strike
		steps = append(steps, step)
	}
	return steps
}

// someCommand draws one of the next few commands of any client.
func (g *generator) someCommand() nemesis.Trigger {
	return nemesis.Trigger{Command: nemesis.AnyCommand, Nth: 1 + g.intN(g.Nodes+1)}
}

// aim draws the event from a time on at which a fault starts, and sets the client that the fault is about.
func (g *generator) aim(from milliTTLs) nemesis.Trigger {
	if g.oneIn(8) {
		g.target = pick(g, holder, g.anyClient())
		return nemesis.Trigger{At: (from + 1).span()}
	}
	g.target = caller
	granted := nemesis.Trigger{Op: history.Acquire, Type: history.OK}
	before := func(op string) nemesis.Trigger { return nemesis.Trigger{Op: op, Type: history.Invoke} }
	steps := []nemesis.Trigger{
		before(history.Acquire), before(history.Acquire), granted, granted,
		before(history.Release), before(history.Release), before(history.Write),
	}
	if command := g.someCommand(); g.canInject(nemesis.Step{When: command, Fault: nemesis.Pause{}}) {
		steps = append(steps, command)
	}
	if !g.run.Workload.Extend.IsZero() {
		steps = append(steps, slices.Repeat([]nemesis.Trigger{before(history.Extend)}, 3)...)
	}
	when := pick(g, steps...)
	if g.longWork >= 0 && g.renews() && g.oneIn(2) { // there a lease depends on its renewals
		when, from = granted, g.longWork
	}
	switch {
	case when == granted && !g.oneIn(3):
		when.After = g.between(0, 500).span()
	case when.Type == history.Invoke && g.oneIn(3): // between two commands of the call
		when.After.Fixed = time.Duration(100+g.intN(500*(g.Nodes+1))) * time.Microsecond
	}
	when.At = from.span()
	return when
}

// slowRecovery is the liveness bound after a fault that delays recovery, in TTLs. Healing a clock's forward jump
// lengthens the leases that were granted meanwhile, and an election takes seconds.
const slowRecovery = 5

// firstRetransmission is when TCP first repeats a dropped attempt to connect. Each further wait is twice as long, so
// the next attempt can come this much later after a cut than the cut has lasted.
const firstRetransmission = time.Second

func (g *generator) allowForRecovery() {
	delaysRecovery := slices.ContainsFunc(g.run.Nemesis, func(s nemesis.Step) bool {
		_, isCut := s.Fault.(nemesis.Cut)
		delaysDial := isCut && s.For.Of(g.TTL)+firstRetransmission >= g.run.Final.Wait.Of(g.TTL)
		return delaysDial || family.Of(s.Fault.Kind()) == family.Clock
	})
	bound := nemesis.TTLs(slowRecovery)
	if (delaysRecovery || !g.Topology.Simulated()) && g.run.Final.Wait.Of(g.TTL) < bound.Of(g.TTL) {
		g.run.Final.Wait = bound
	}
}
