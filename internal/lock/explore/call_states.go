package explore

import (
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// triedCall is the first acquire, extend or release of c1 in a run that is being built.
type triedCall struct {
	*scenarios.Scenario
	op    string
	nodes []string
	// permits is the number of rivals that fill the lock.
	permits int
	// votingPause is the result of [pauseAtMajority].
	votingPause nemesis.Step
}

// callState is a state in which a call is tried.
type callState struct {
	name string
	// calls are the calls that can be in the state. Nil means all.
	calls []string
	// ofQuorum leaves out the locks on one node, and ofTimed those that do not know when their lease ends.
	ofQuorum, ofTimed bool
	// outwaits is set if the library must wait for longer than a lease, which then has to be short.
	outwaits bool
	arrange  func(triedCall)
}

var (
	holderCalls = []string{history.Release, history.Extend}
	acquireCall = []string{history.Acquire}
	extendCall  = []string{history.Extend}
)

// callStates is the table of states, for every shape of lock. A holder is paused inside its call, after it has last
// checked its lease, so one that knows when its lease ends is late too. Its library may check the lease once more
// after the pause, so its requests are also delayed.
var callStates = []callState{
	{name: "while the lock is held", arrange: func(c triedCall) { c.addRivals(0.1, 0.1) }},
	{name: "beyond the first lease", calls: extendCall, arrange: triedCall.keepExtending},
	{name: "after the lease has expired", calls: holderCalls, arrange: triedCall.outliveLease},
	{name: "while another has the lock", calls: holderCalls, arrange: func(c triedCall) {
		c.outliveLease()
		c.addRivals(1.3, 0.8)
	}},
	{name: "that arrives while another has the lock", calls: holderCalls, ofTimed: true, arrange: triedCall.arriveLate},
	{name: "after another has had the lock", calls: holderCalls, arrange: func(c triedCall) {
		c.outliveLease()
		c.addRivals(1.3, 0.1)
	}},
	{name: "with an error from the server", arrange: func(c triedCall) { c.fail(len(c.nodes)) }},
	{name: "without a minority", ofQuorum: true, arrange: func(c triedCall) { c.fail((len(c.nodes) - 1) / 2) }},
	{name: "without a majority", ofQuorum: true, arrange: func(c triedCall) { c.fail(len(c.nodes)/2 + 1) }},
	{name: "with replies after the lease", ofQuorum: true, outwaits: true, arrange: triedCall.delayReplies},
	{name: "with a pause between the votes", calls: acquireCall, ofQuorum: true, arrange: triedCall.pauseVoting},
}

// inject starts a fault of so many TTLs as the call begins.
func (c triedCall) inject(f nemesis.Fault, ttls float64) {
	when := nemesis.Trigger{Op: c.op, Type: history.Invoke, Client: cluster.ClientName(1), Nth: 1}
	c.Nemesis = append(c.Nemesis, nemesis.Step{When: when, Fault: f, For: nemesis.TTLs(ttls)})
}

// keepExtending lets a rival ask when only the extensions can keep it out. A lock may limit them, so there are few.
func (c triedCall) keepExtending() {
	c.Length = nemesis.TTLs(1.5)
	c.Workload.Hold, c.Workload.Extend = nemesis.TTLs(1.4), nemesis.TTLs(0.4)
	c.addRivals(1.1, 0.2)
}

func (c triedCall) outliveLease() {
	c.inject(nemesis.Pause{Client: cluster.ClientName(1)}, 1.5)
	c.Length, c.Workload.Think = nemesis.TTLs(2), nemesis.TTLs(0.1) // c1 returns while a rival may still work
}

// arriveLate makes the call's first request to each node arrive during a rival's hold.
func (c triedCall) arriveLate() { c.delayIntoRivalsHold("") }

// delayIntoRivalsHold does that for the first request with a command, or with any if it is empty.
func (c triedCall) delayIntoRivalsHold(command string) {
	client, by := cluster.ClientName(1), nemesis.TTLs(1.5)
	for _, node := range c.nodes {
		c.inject(nemesis.Strike{Client: client, Node: node, Command: command, Deed: cluster.DelayRequest, By: by}, 0)
	}
	c.Length = nemesis.TTLs(2)
	c.addRivals(1.3, 0.8)
}

// addRivals fills the lock with clients of which the last starts at start, and which work for hold. Both are in TTLs.
func (c triedCall) addRivals(start, hold float64) {
	c.Clients = c.permits + 1
	w := &c.Workload
	w.Stagger = nemesis.TTLs(start / float64(c.permits))
	for i := 2; i <= c.Clients; i++ {
		w.Windows = append(w.Windows, scenarios.Window{
			To: c.Length, Client: cluster.ClientName(i), Hold: nemesis.TTLs(hold), Rest: nemesis.TTLs(0.6),
		})
	}
}

// fail makes n nodes answer with an error that no client library retries.
func (c triedCall) fail(n int) {
	if n > 0 {
		c.inject(nemesis.ErrorReply{Node: c.nodes[:n], Reply: plainError}, 0.04)
	}
}

// delayReplies delays the reply of the last node beyond the lease. The others have voted at once.
func (c triedCall) delayReplies() {
	last := c.nodes[len(c.nodes)-1]
	delay := nemesis.Strike{Client: cluster.ClientName(1), Node: last, Deed: cluster.DelayReply, By: nemesis.TTLs(1.2)}
	c.inject(delay, 0)
	c.Length = nemesis.TTLs(2)
}

// pauseVoting lets the earlier votes expire, also if the nodes time out long before the lease ends.
func (c triedCall) pauseVoting() {
	c.Nemesis = append(c.Nemesis, c.votingPause)
	c.Length = nemesis.TTLs(2)
}

// callPlans returns a plan for each call that the lock offers in each state.
func (x *searcher) callPlans() (plans []plan) {
	lock := x.probed
	calls := []string{history.Acquire, history.Release}
	if slices.Contains(lock.Abilities, impl.AbilityExtend) || slices.Contains(lock.Abilities, impl.AbilityExtendFor) {
		calls = append(calls, history.Extend)
	}
	isTimed := slices.Contains(lock.Abilities, impl.AbilityUntil)
	for _, state := range callStates {
		isOtherLock := state.ofQuorum && x.voters() < 2 || state.ofTimed && !isTimed
		for _, op := range calls {
			isOtherCall := state.calls != nil && !slices.Contains(state.calls, op)
			if isOtherCall || isOtherLock {
				continue
			}
			plans = append(plans, x.callPlan(op, state, ""))
			if lock.Kind == impl.KindRW {
				p := x.callPlan(op, state, "a reader's ")
				p.scenario.Workload.Readers = []string{cluster.ClientName(1)}
				plans = append(plans, p)
			}
		}
	}
	return plans
}

func (x *searcher) callPlan(op string, state callState, whose string) plan {
	p := x.directedPlan(whose+op+" "+state.name, func(s *scenarios.Scenario) {
		s.Clients, s.Length = 1, nemesis.TTLs(0.5)
		w := &s.Workload
		w.Strict, w.Hold, w.Think, w.CallTimeout = true, nemesis.TTLs(0.2), nemesis.TTLs(0.6), w.AcquireTimeout
		if op == history.Extend {
			w.Hold, w.Extend = nemesis.TTLs(0.35), nemesis.TTLs(0.15)
		}
		state.arrange(triedCall{s, op, others("", x.findings.Nodes), max(x.probed.Permits, 1), x.votingPause})
	})
	_, isRefused := x.findings.refusals[ttlConfiguration(shortLeaseTTL)]
	if state.outwaits && x.allowsTTL(shortLeaseTTL) && !isRefused {
		p.setTTL(min(x.TTL, shortLeaseTTL), x.TTL)
	}
	p.triesCall = true
	return p
}
