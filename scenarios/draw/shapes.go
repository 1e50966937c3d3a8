package draw

import (
	"cmp"
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/family"
	"github.com/holdfast-io/holdfast/nemesis"
)

// shape is one way in which a family can disturb a run.
type shape struct {
	// weight is how often the shape is drawn, relative to the others of its family.
	weight int
	// needs is a step that a world must support to inject the shape.
	needs nemesis.Step
	// longest is the longest duration of the fault in a long run.
	longest milliTTLs
	// draw returns the fault, and the event that it waits for, if any. A nil fault leaves a gap in the schedule.
	draw func(*generator) (nemesis.Fault, nemesis.Trigger)
}

// untilEnd, as [shape.longest], makes a fault of a short run last for all of that run.
const untilEnd milliTTLs = -1

// supportedShapes returns the shapes of a family that can be injected, each as often as its weight.
func (g *generator) supportedShapes(f family.Family) (shapes []shape) {
	for _, s := range g.shapesOf(f) {
		if s.weight > 0 && g.canInject(s.needs) {
			shapes = append(shapes, slices.Repeat([]shape{s}, s.weight)...)
		}
	}
	return shapes
}

// isInstant reports whether a fault has no duration, because it is over at once or never heals.
func isInstant(f nemesis.Fault) bool {
	switch f.(type) {
	case nemesis.Crash, nemesis.Shutdown, nemesis.Cancel, nemesis.CancelRelease, nemesis.Strike, nemesis.Flush:
		return true
	}
	return false
}

// shapesOf returns the shapes of a family. Faults of one client last up to 2.5 TTLs, since most harm needs a lease
// to run out. Faults that stop the lock for everyone are shorter, or it would hardly ever be held.
func (g *generator) shapesOf(f family.Family) []shape {
	switch f {
	case family.Partition:
		return g.partitionShapes()
	case family.Failover:
		return g.failoverShapes()
	case family.Clock:
		return []shape{
			{4, needs(nemesis.Clock{}), 2500, (*generator).clockJump},
			{1, needs(nemesis.Clock{Rate: 2}), 2000, (*generator).clockRate},
			{2, needs(nemesis.ClientClock{}), 2500, (*generator).clientClockJump},
		}
	case family.Pause:
		return []shape{
			{4, needs(nemesis.Pause{}), 2500, (*generator).pause},
			{1 + weightIf(g.isShort(), 2), nemesis.Step{When: anyCommand, Fault: nemesis.Pause{}}, 2500, (*generator).pauseAtCommand},
			{1, needs(nemesis.Stall{}), 1200, (*generator).stall},
		}
	case family.Kill:
		return []shape{
			killShape(3, cluster.Keep),
			killShape(3, cluster.Lose),
			killShape(1, cluster.Fsynced),
			{1, needs(nemesis.Crash{}), 1000, (*generator).crash},
		}
	case family.Slow:
		delay := needs(nemesis.Delay{})
		return []shape{
			{4, delay, 2000, (*generator).slowClient},
			{1, delay, 1000, (*generator).slowResource},
			{weightIf(g.hasReplicas(), 2), delay, 2500, (*generator).slowReplication},
		}
	case family.Message:
		return []shape{
			strikeShape(2, cluster.LoseRequest), strikeShape(2, cluster.LoseReply),
			strikeShape(3, cluster.DelayRequest), strikeShape(3, cluster.DelayReply),
		}
	case family.Error:
		return errorShapes()
	case family.Cancel:
		return g.cancelShapes()
	}
	return nil
}

func needs(f nemesis.Fault) nemesis.Step { return nemesis.Step{Fault: f} }

func weightIf(possible bool, weight int) int {
	if !possible {
		return 0
	}
	return weight
}

func (g *generator) failoverShapes() []shape {
	failover := func(weight int, f nemesis.Failover) shape {
		draw := func(g *generator) (nemesis.Fault, nemesis.Trigger) { return f, g.anyTimeOrGrant() }
		return shape{weight, needs(f), 2000, draw}
	}
	return []shape{
		failover(2, nemesis.Failover{}),
		failover(1, nemesis.Failover{Alive: true}),
		failover(1, nemesis.Failover{Mode: string(cluster.Force)}),
		failover(1, nemesis.Failover{Mode: string(cluster.Takeover)}),
	}
}

// jump draws the size of a clock step, from a small correction to more than a lease.
func (g *generator) jump() nemesis.Span {
	size := pick[milliTTLs](g, 10, 100, 300, 600, 900, 1200, 2000)
	return pick(g, size, size, -size).span()
}

func (g *generator) clockJump() (nemesis.Fault, nemesis.Trigger) {
	return nemesis.Clock{Node: g.someNodes(), Jump: g.jump()}, g.anyTimeOrGrant()
}

func (g *generator) clockRate() (nemesis.Fault, nemesis.Trigger) {
	return nemesis.Clock{Node: g.someNodes(), Rate: pick(g, 0.5, 0.9, 1.1, 2)}, nemesis.Trigger{}
}

func (g *generator) clientClockJump() (nemesis.Fault, nemesis.Trigger) {
	client, when := g.someClient()
	return nemesis.ClientClock{Client: client, Jump: g.jump()}, when
}

func (g *generator) pause() (nemesis.Fault, nemesis.Trigger) {
	client, when := g.someClient()
	return nemesis.Pause{Client: client}, when
}

var anyCommand = nemesis.Trigger{Command: nemesis.AnyCommand}

// pauseAtCommand pauses a client inside a call, between a command and its reply.
func (g *generator) pauseAtCommand() (nemesis.Fault, nemesis.Trigger) {
	return nemesis.Pause{Client: caller}, anyCommand
}

func (g *generator) stall() (nemesis.Fault, nemesis.Trigger) {
	return nemesis.Stall{Node: g.someNodes()}, nemesis.Trigger{}
}

func killShape(weight int, data cluster.Data) shape {
	draw := func(g *generator) (nemesis.Fault, nemesis.Trigger) {
		return nemesis.Kill{Node: g.someNodes(), Data: data}, g.anyTimeOrGrant()
	}
	return shape{weight, needs(nemesis.Kill{Data: data}), 600, draw}
}

// mayTerminate reports whether another client may be terminated, and counts it. In a long run three are left, so
// that two can contend while one is paused.
func (g *generator) mayTerminate() bool {
	leastSurvivors := 3
	if g.isShort() {
		leastSurvivors = 1
	}
	if g.run.Clients-g.crashed <= leastSurvivors {
		return false
	}
	g.crashed++
	return true
}

// crash terminates the holder. It returns no fault if too few clients would be left.
func (g *generator) crash() (nemesis.Fault, nemesis.Trigger) {
	if !g.mayTerminate() {
		return nil, nemesis.Trigger{}
	}
	return nemesis.Crash{Client: cmp.Or(g.target, caller)}, g.stepOfHold()
}

// latency draws the delay of a link, from a slow network to more than a lease.
func (g *generator) latency() nemesis.Span {
	return pick[milliTTLs](g, 5, 20, 50, 150, 400, 1100).span()
}

func (g *generator) slowClient() (nemesis.Fault, nemesis.Trigger) {
	client, when := g.someClient()
	direction := pick(g, nemesis.Requests, nemesis.Replies, nemesis.Both)
	return nemesis.Delay{From: []string{client}, To: g.someNodes(), Direction: direction, By: g.latency()}, when
}

func (g *generator) slowResource() (nemesis.Fault, nemesis.Trigger) {
	client, when := g.someClient()
	to := []string{cluster.Resource}
	return nemesis.Delay{From: []string{client}, To: to, Direction: nemesis.Requests, By: g.latency()}, when
}

func (g *generator) slowReplication() (nemesis.Fault, nemesis.Trigger) {
	return nemesis.Delay{From: []string{cluster.Primary}, To: []string{replicas}, By: g.latency()}, nemesis.Trigger{}
}
