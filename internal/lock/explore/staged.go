package explore

import (
	"math"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

const (
	// gap is how long a client is delayed, in TTLs. It is too short for a timeout and retry.
	gap = 0.03
	// mostStaged limits how many commands of an acquire get a plan.
	mostStaged = 6
	// plainError is a reply that no client library retries.
	plainError = "ERR something is wrong"
	// releaseUnheard is the fault in which the lock is released between a waiter's refusal and its subscription.
	releaseUnheard = "release before a waiter listens"
)

// toleratedDelays are reply delays, in TTLs, that most locks wait out but that exceed their drift allowance.
var toleratedDelays = []float64{0.08, 0.15}

// staged returns plans for known bugs that the other plans miss, because they need a fault that
// the lock does not notice, or precisely timed work.
func staged(base *scenarios.Scenario, h *history.History, points []point) (out []plan) {
	if h.Header.Has(impl.AbilityFence) {
		for _, p := range firstAcquire(h, points, cluster.ClientName(1)) {
			out = append(out, overtaken(base, p))
		}
	}
	if slices.ContainsFunc(points, func(p point) bool { return len(p.wakes) > 0 || isSubscription(p) }) {
		for _, p := range firstAcquire(h, points, cluster.ClientName(2)) {
			out = append(out, releasedMeanwhile(base, p, h.Header.TTL))
		}
	}
	if h.Header.Has(impl.AbilityUntil) {
		out = append(out, slowAnswers(base, h, points)...)
	}
	if h.Header.Nodes == 1 && (h.Header.Has(impl.AbilityRenews) || h.Header.Has(impl.AbilityLost)) {
		out = append(out, renewalRefused(base), renewalAfterLoss(base))
	}
	if h.Header.Nodes == 1 && h.Header.Has(impl.AbilityRenews) {
		out = append(out, halfwayRenewalRefused(base))
	}
	if h.Header.Has(impl.AbilityRenews) {
		out = append(out, renewalAfterAnother(base, h.Header.Nodes))
	}
	hasVotes := h.Header.Nodes > 1 && !h.Header.IsOnOtherStore()
	if asked := firstAcquire(h, points, cluster.ClientName(1)); hasVotes && len(asked) > 0 {
		out = append(out, slowVotes(base, asked))
	}
	return out
}

// slowVotes delays the first reply of every node beyond a quorum lock's per-node timeout, but not
// beyond its caller's. A lock that gives up must release the votes that it never heard about,
// since together they block everyone.
func slowVotes(base *scenarios.Scenario, asked []point) plan {
	b := strikeAt(asked[0], "slow replies of all nodes", cluster.DelayReply, 0.2)
	nodes := []string{asked[0].node}
	for _, at := range asked {
		if !slices.Contains(nodes, at.node) {
			nodes, b.also = append(nodes, at.node), append(b.also, strikeAt(at, "", cluster.DelayReply, b.size).step)
		}
	}
	p := stage(base, b)
	p.scenario.Workload.AcquireTimeout = nemesis.TTLs(b.size * float64(len(nodes)+1)) // enough for a lock that asks the nodes in turn
	return p
}

// slowAnswers delays the replies to an acquire and to the first renewal. A lock that counts its
// lease from the reply then overestimates it by the delay.
func slowAnswers(base *scenarios.Scenario, h *history.History, points []point) (out []plan) {
	client := cluster.ClientName(1)
	moments := firstAcquire(h, points, client)
	if i := slices.IndexFunc(points, func(p point) bool { return p.client == client && p.renews && p.cmd != "" && p.fires }); i >= 0 {
		moments = append(moments, points[i])
	}
	for _, at := range moments {
		for _, by := range toleratedDelays {
			out = append(out, stage(base, strikeAt(at, slowReply, cluster.DelayReply, by)))
		}
	}
	return out
}

// renewalRefused returns errors when most locks first renew, during work that outlasts the lease.
// There is still time to retry.
func renewalRefused(base *scenarios.Scenario) plan {
	return inLongWork(base, refusal("a refused renewal"))
}

// refusal is a short period in which the node answers with errors.
func refusal(kind string) fault {
	return fault{kind: kind, step: nemesis.Step{
		Fault: nemesis.ErrorReply{Node: []string{cluster.NodeName(1)}, Reply: plainError}, For: nemesis.TTLs(0.12),
	}}
}

// halfwayRenewalRefused is [renewalRefused] for a lock that first renews after half its TTL.
func halfwayRenewalRefused(base *scenarios.Scenario) plan {
	p := inLongWork(base, refusal("a refused renewal at half the TTL"))
	p.faults[0].timed = true
	p.scenario.Nemesis[0].When.After = nemesis.TTLs(0.44)
	return p
}

// renewalAfterLoss deletes the key before that renewal, whose failure must reach the holder.
func renewalAfterLoss(base *scenarios.Scenario) plan {
	node := cluster.NodeName(1)
	return inLongWork(base, fault{kind: deletedKeys, loses: true, at: point{node: node, at: math.MaxInt}, // sorts last among the plans for its cause
		step: nemesis.Step{Fault: nemesis.Flush{Node: []string{node}}}})
}

// renewalAfterAnother puts another client's whole hold before that renewal, which finds the lock free:
//
//	0      c1 is granted the lock
//	0.02   every node loses its keys
//	0.1    c2 takes the lock, releases it, and stays away
//	0.33   c1 renews: the only right answer is no
func renewalAfterAnother(base *scenarios.Scenario, nodes int) plan {
	p := inLongWork(base, fault{kind: deletedKeys, detail: " (before another's whole hold)", loses: true,
		at: point{node: cluster.NodeName(1), at: math.MaxInt}, step: nemesis.Step{Fault: nemesis.Flush{Node: others("", nodes)}}})
	s := p.scenario
	s.Nemesis[0].When.After, s.Clients = nemesis.TTLs(0.02), 2
	s.Workload.Windows = []scenarios.Window{{To: nemesis.TTLs(1), Client: cluster.ClientName(2), Hold: nemesis.TTLs(0.02), Rest: nemesis.TTLs(2)}}
	return p
}

func inLongWork(base *scenarios.Scenario, b fault) plan {
	b.step.When = nemesis.Trigger{Op: history.Acquire, Type: history.OK, Nth: 1, After: nemesis.TTLs(0.24)}
	p := stage(base, b)
	p.scenario.Workload.Hold, p.scenario.Workload.Extend = nemesis.TTLs(1.5), nemesis.Span{}
	return p
}

// firstAcquire returns the commands of a client's first acquire that precede any release.
func firstAcquire(h *history.History, points []point, client string) (out []point) {
	end := slices.IndexFunc(h.Events, func(e history.Event) bool {
		return e.Op != nil && (e.Op.F == history.Release || e.Op.Client == client && e.Op.Type != history.Invoke)
	})
	for _, p := range points {
		if p.at < end && p.client == client && p.isInCall() && len(out) < mostStaged {
			out = append(out, p)
		}
	}
	return out
}

// overtaken puts a whole hold before a command:
//
//	0      c1 draws the fence 1; the request that takes the lock is slow
//	0.01   c2 draws 2, takes the lock, and releases it
//	0.03   c1 takes it, with the older fence
func overtaken(base *scenarios.Scenario, at point) plan {
	p := stage(base, strikeAt(at, slowRequest, cluster.DelayRequest, gap))
	p.scenario.Workload.Stagger, p.scenario.Workload.Hold = nemesis.TTLs(gap/3), nemesis.TTLs(gap/3)
	return p
}

// releasedMeanwhile puts the only release right after a command of a waiter:
//
//	0.1    c2 is refused, and is paused
//	0.11   c1 releases the lock, notifies its subscribers, and stays away
//	0.13   c2 subscribes, and must check the lock again
func releasedMeanwhile(base *scenarios.Scenario, at point, ttl time.Duration) plan {
	p := stage(base, fault{kind: releaseUnheard, detail: " (paused)", at: at, size: gap,
		step: nemesis.Step{When: at.when, Fault: nemesis.Pause{Client: at.client}, For: nemesis.TTLs(gap)}})
	p.scenario.Workload.Hold = nemesis.TTLs(inTTLs(at.t, ttl, gap/3))
	p.scenario.Workload.Think = p.scenario.Workload.AcquireTimeout
	p.scenario.Clients = 2 // a third would take the lock, and wake the waiter again
	p.endAfter(p.faults[0], ttl)
	p.scenario.Final.Wait = nemesis.TTLs(quickRecovery)
	return p
}

// inTTLs returns the time later TTLs after t, in TTLs, rounded up for a scenario file.
func inTTLs(t int64, ttl time.Duration, later float64) float64 {
	return math.Ceil((float64(t)/float64(ttl)+later)*1000) / 1000
}

func stage(base *scenarios.Scenario, b fault) plan {
	p := newPlan(base, b)
	p.staged = true
	return p
}
