package draw

import (
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
)

// boundedKind is a kind of fault that bounds can allow.
type boundedKind struct {
	family    family.Family
	isAllowed bool
	// delaysHolder is true for the kinds that do most harm between the holder's last check and its write.
	delaysHolder bool
	// draw returns the steps of one fault, and for how long it keeps the holder from renewing.
	draw func(when nemesis.Trigger) (nemesis.Plan, time.Duration)
}

// kinds returns the kinds of fault that the bounds allow.
func (g *bounded) kinds() []boundedKind {
	return slices.DeleteFunc([]boundedKind{
		{family.Partition, g.CutOff > 0, false, g.cutOff},
		{family.Failover, g.FailoverLag > 0, false, g.failover},
		{family.Clock, g.Step > 0, false, g.clockStep},
		{family.Pause, g.Pause > 0, true, g.pauseVictim},
		{family.Kill, g.CrashNodes > 0, false, g.powerLoss},
		{g.familyOfLateMessage(), g.LateMessage > 0, true, g.lateMessage},
	}, func(k boundedKind) bool { return !k.isAllowed || g.AtOnce == 0 })
}

func (g *bounded) families() (all []family.Family) {
	for _, kind := range g.kinds() {
		all = append(all, kind.family)
	}
	return all
}

// drawFaults draws faults of different kinds. Some begin as the previous one ends, because their effects then add up.
func (g *bounded) drawFaults() (plan nemesis.Plan) {
	kinds := g.kinds()
	g.rng.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	count := min(g.AtOnce, len(kinds))
	if count > 1 && g.oneIn(5) { // a further fault can prevent harm
		count = 1 + g.intN(count-1)
	}
	var previousEnd nemesis.Trigger
	for i, kind := range kinds[:count] {
		when := g.moment()
		switch {
		case kind.delaysHolder && g.oneIn(pick(g, 2, 3)) && !g.delaysWrite(plan):
			when = g.at(history.Write, history.Invoke)
		case i > 0 && g.oneIn(3):
			when = previousEnd
		}
		steps, lasts := kind.draw(when)
		plan, previousEnd = append(plan, steps...), later(when, lasts)
	}
	return plan
}

// delaysWrite reports whether a fault already starts at the victim's write. A second one there mostly adds nothing.
func (g *bounded) delaysWrite(plan nemesis.Plan) bool {
	atWrite := g.at(history.Write, history.Invoke)
	return slices.ContainsFunc(plan, func(s nemesis.Step) bool { return s.When == atWrite })
}

func later(t nemesis.Trigger, by time.Duration) nemesis.Trigger {
	t.After = fixed(t.After.Fixed + max(by, 0))
	return t
}

// at returns the trigger of an event of the victim's last hold. An acquire that is refused makes it fire earlier.
func (g *bounded) at(op string, phase history.Type) nemesis.Trigger {
	return nemesis.Trigger{Op: op, Type: phase, Client: victim, Nth: g.round}
}

// moment draws when a fault starts: at a step of the victim, at one of its commands, or at any time of its work.
func (g *bounded) moment() nemesis.Trigger {
	asks, granted := g.at(history.Acquire, history.Invoke), g.at(history.Acquire, history.OK)
	moments := []nemesis.Trigger{
		asks, later(asks, g.below(time.Duration(g.Bounds.Nodes)*time.Millisecond)), granted, granted,
		later(granted, g.below(g.work)), later(granted, g.below(min(g.work, g.TTL))),
		g.at(history.Write, history.Invoke),
	}
	if renewal := g.beforeRenewal(g.TTL); renewal < g.work {
		moments = append(moments, slices.Repeat([]nemesis.Trigger{later(granted, renewal)}, 3)...)
	}
	if g.round > 1 {
		moments = append(moments, nemesis.Trigger{Op: history.Release, Type: history.Invoke, Client: victim})
	}
	for range 2 { // a node gets a vote and a release for each earlier hold, then the vote and the renewals
		command := nemesis.Trigger{Command: nemesis.AnyCommand, Client: victim, Node: g.servingNode()}
		command.Nth = 2*(g.round-1) + pick(g, 1, 1, 2, 2, 3)
		if g.canInject(nemesis.Step{When: command, Fault: nemesis.Pause{}}) {
			moments = append(moments, command)
		}
	}
	return pick(g, moments...)
}

// anyNodes draws count of the nodes, or all if there are no more.
func (g *bounded) anyNodes(count int) []string {
	return slices.Sorted(slices.Values(g.shuffled(g.nodeNames())[:min(count, g.Bounds.Nodes)]))
}

// nodesUpTo draws the nodes that a fault strikes, which are mostly as many as it may.
func (g *bounded) nodesUpTo(most int) []string {
	count := pick(g, most, most, 1+g.intN(most))
	if g.hasPrimary() && !g.oneIn(4) { // the first node is the primary
		return g.nodeNames()[:min(count, g.Bounds.Nodes)]
	}
	return g.anyNodes(count)
}

// servingNode draws a node to which the victim may send its commands.
func (g *bounded) servingNode() string {
	if g.hasPrimary() {
		return cluster.NodeName(1)
	}
	return g.anyNodes(1)[0]
}

// downtime draws how long servers stay down: mostly the least time.
func (g *bounded) downtime(least time.Duration) time.Duration {
	return least + pick(g, 0, 0, g.below(g.TTL/10), g.below(g.TTL))
}

func (g *bounded) pauseVictim(when nemesis.Trigger) (nemesis.Plan, time.Duration) {
	size := g.size(g.Pause)
	return nemesis.Plan{{When: when, Fault: nemesis.Pause{Client: victim}, For: fixed(size)}}, size
}

func (g *bounded) clockStep(when nemesis.Trigger) (nemesis.Plan, time.Duration) {
	step := nemesis.Clock{Node: g.nodesUpTo(g.StepNodes), Jump: fixed(g.size(g.Step))}
	return nemesis.Plan{{When: when, Fault: step}}, 0
}

func (g *bounded) powerLoss(when nemesis.Trigger) (nemesis.Plan, time.Duration) {
	down := max(g.downtime(g.CrashDowntime), time.Millisecond)
	kill := nemesis.Kill{Node: g.nodesUpTo(g.CrashNodes), Data: g.CrashData}
	return nemesis.Plan{{When: when, Fault: kill, For: fixed(down)}}, down
}

func (g *bounded) cutOff(when nemesis.Trigger) (nemesis.Plan, time.Duration) {
	size, from, to := g.size(g.CutOff), []string{victim}, []string{nodes}
	if g.oneIn(3) { // a request that is held back could be overtaken by later ones, which no cut-off allows
		return nemesis.Plan{g.holdBack(when, to, nemesis.Replies, size)}, size
	}
	return nemesis.Plan{{When: when, Fault: nemesis.Cut{From: from, To: to, Mode: g.cutMode()}, For: fixed(size)}}, size
}

// holdBack delays the requests or the replies that some links of the victim carry in a short window. They all arrive
// within size of its start, and too late for the window to catch what follows from them.
func (g *bounded) holdBack(when nemesis.Trigger, to []string, what nemesis.Direction, size time.Duration) nemesis.Step {
	window := max(min(g.TTL/100, size/2), time.Microsecond)
	delay := nemesis.Delay{From: []string{victim}, To: to, Direction: what, By: fixed(size - window)}
	return nemesis.Step{When: when, Fault: delay, For: fixed(window)}
}

// familyOfLateMessage returns [family.Slow] for a store of which only whole links can be delayed.
func (g *bounded) familyOfLateMessage() family.Family {
	if g.canInject(needs(nemesis.Strike{Deed: cluster.DelayRequest})) {
		return family.Message
	}
	return family.Slow
}

// lateMessage delays one of the victim's next messages to or from a node or the resource.
func (g *bounded) lateMessage(when nemesis.Trigger) (nemesis.Plan, time.Duration) {
	size, to := g.size(g.LateMessage), g.servingNode()
	deed, nth := pick(g, cluster.DelayRequest, cluster.DelayRequest, cluster.DelayReply), pick(g, 1, 1, 1, 2, 3)
	if when == g.at(history.Write, history.Invoke) && !g.oneIn(4) {
		to, deed, nth = cluster.Resource, cluster.DelayRequest, 1
	} else if g.oneIn(10) {
		to = cluster.Resource
	}
	if g.familyOfLateMessage() == family.Slow {
		return nemesis.Plan{g.holdBack(when, []string{to}, pick(g, nemesis.Requests, nemesis.Replies), size)}, size
	}
	strike := nemesis.Strike{Client: victim, Node: to, Nth: nth, Deed: deed, By: fixed(size)}
	return nemesis.Plan{{When: when, Fault: strike}}, size
}

func (g *bounded) failover(when nemesis.Trigger) (nemesis.Plan, time.Duration) {
	down := g.downtime(g.FailoverDowntime)
	return Failover(when, g.Bounds.Nodes, g.size(g.FailoverLag), down), down
}

// Failover returns the steps of a failover among that many nodes. The replicas lag throughout, the primary fails with
// what they have not received, and clients have no primary for the downtime.
func Failover(when nemesis.Trigger, count int, lag, downtime time.Duration) nemesis.Plan {
	all := names(count, cluster.NodeName)
	primary, others := all[:1], all[1:]
	steps := nemesis.Plan{
		{Fault: nemesis.Delay{From: primary, To: others, Direction: nemesis.Requests, By: fixed(lag)}},
		{When: when, Fault: nemesis.Cut{From: primary, To: others}},
		{When: when, Fault: nemesis.Failover{}},
	}
	if downtime > 0 {
		outage := nemesis.Cut{From: []string{clients}, To: others, Mode: cluster.Reset}
		steps = append(steps, nemesis.Step{When: when, Fault: outage, For: fixed(downtime)})
	}
	return steps
}

// AllowPart reports whether some of the steps of a run within the bounds are within them too. Only a failover can be
// worse without one of its steps, which is the one that leaves the clients without a primary.
func (b Bounds) AllowPart(steps nemesis.Plan) bool {
	hasFailover, hasOutage := false, false
	for _, step := range steps {
		switch f := step.Fault.(type) {
		case nemesis.Failover:
			hasFailover = true
		case nemesis.Cut:
			hasOutage = hasOutage || slices.Contains(f.From, clients)
		}
	}
	return !hasFailover || hasOutage || b.FailoverDowntime == 0
}
