package bounds

import (
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/core/history"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// The holder is the victim of the faults. The opener, if there is one, holds the lock briefly before it.
// The rival is the last client.
const (
	holder    = "c1"
	opener    = "c2"
	firstNode = "n1"
)

const (
	// briefHold is the work of the opener and the rival.
	briefHold = 40 * time.Millisecond
	// quickRetry is the retry of a client that must get the lock soon after it is free.
	quickRetry = 20 * time.Millisecond
	// diskTime separates two holds so that the first release is on disk, even with the jitter of a wait.
	diskTime = 2 * time.Second
)

var allNodes = []string{"nodes"}

// unavailable is the error of a node that withholds its vote without closing its connections.
const unavailable = "ERR unavailable"

// dataAfterCrash maps the persistence of a node to what a loss of power leaves of its data.
var dataAfterCrash = map[string]cluster.Data{"always": cluster.Keep, "everysec": cluster.Fsynced, "none": cluster.Lose}

// script is a plan with every size and moment resolved.
type script struct {
	deployment
	bounds Bounds
	setup  setup
	// isFenced reports whether the resource checks tokens: those of the lock, or its own.
	isFenced bool
	// silence is how long the minority stays silent before it refuses the holder, or 0 for ever.
	silence time.Duration
	// silentFrom is when that silence begins after a refusal, or 0 if it never does.
	silentFrom time.Duration
	work       time.Duration
	faults     []sizedFault
	// calm is the set-up's run without faults. It is nil if there are no faults.
	calm *timeline

	// rival is when the rival arrives, or 0 for a run without one. It asks once, unless it polls.
	rival time.Duration
	polls bool
	// retry is the interval at which it polls, if that is not [quickRetry].
	retry time.Duration
	// killsHolder ends the holder's process at the grant.
	killsHolder bool
	// length is 0 if the end of the hold is not known yet.
	length time.Duration
	// portable uses only faults and triggers that real servers support, where there are such.
	portable bool
}

type sizedFault struct {
	placement
	size time.Duration
}

func span(d time.Duration) nemesis.Span { return nemesis.Span{Fixed: d.Truncate(time.Microsecond)} }

// nodeNames returns the names of the nodes from one number to another.
func nodeNames(from, to int) []string {
	var names []string
	for i := from; i <= to; i++ {
		names = append(names, cluster.NodeName(i))
	}
	return names
}

// hasOpener reports whether another client holds the lock first: to refuse the holder, to load the script
// of a release so that it is one message, or to advance the counters of a fence.
func (s script) hasOpener() bool { return s.setup != freeLock || s.hasCounters() }

// hasCounters reports whether the tokens that the resource checks come from the lock.
func (s script) hasCounters() bool { return s.isFenced && s.bounds.Resource != scenarios.Issuing }

// firstHold is the work of the holder's earlier hold.
func (s script) firstHold() time.Duration { return min(10*briefHold, s.bounds.TTL/2) }

// hasEarlierHold reports whether the holder has held the lock before. On several nodes it has, because a
// partition costs more time on connections that are open.
func (s script) hasEarlierHold() bool {
	return s.setup == afterOwnHold || s.setup == freeLock && s.voters() > 1
}

// holderStart is within the opener's hold if the holder is to be refused, and otherwise after it.
func (s script) holderStart() time.Duration {
	switch {
	case s.setup == afterRefusal:
		return briefHold * 3 / 4
	case s.hasOpener():
		return 4 * briefHold
	}
	return 0
}

func (s script) rivalName() string {
	if s.hasOpener() {
		return cluster.ClientName(3)
	}
	return cluster.ClientName(2)
}

// timeout outlasts every wait that the faults can cause.
func (s script) timeout() time.Duration {
	timeout := s.bounds.TTL + 10*time.Second
	for _, f := range s.faults {
		timeout += f.size
	}
	return timeout.Round(time.Second)
}

func (s script) scenario(lock string) *scenarios.Scenario {
	length := s.length
	if length == 0 {
		length = s.timeout() + diskTime // enough to be granted the lock; a round in progress is completed
	}
	workload := s.workload()
	steps := s.setupSteps()
	for _, f := range s.faults {
		steps = append(steps, s.stepsOf(f)...)
	}
	if s.killsHolder {
		steps = append(steps, nemesis.Step{When: s.calm.atGrant, Fault: nemesis.Crash{Client: holder}})
	}
	return &scenarios.Scenario{
		Name: "within-bounds", About: "One hold under faults that the bounds allow.",
		Clients: len(workload.Clients), Locks: []string{lock},
		Topology: map[string]cluster.Topology{scenarios.Default: s.topology},
		Nodes:    map[cluster.Topology]int{s.topology: s.nodes},
		Workload: workload, Length: span(length), Nemesis: steps,
		Final: scenarios.Final{Wait: nemesis.TTLs(2)}, Expect: scenarios.Expect{},
	}
}

func (s script) workload() scenarios.Workload {
	timeout := span(s.timeout())
	w := scenarios.Workload{
		Kind: scenarios.Update, Resource: scenarios.Plain, Hold: span(briefHold), Think: span(time.Millisecond),
		Retry: span(quickRetry), AcquireTimeout: timeout, CallTimeout: timeout, WriteTimeout: timeout,
		ClientTimeout: span(s.bounds.ClientTimeout), Clients: map[string]scenarios.ClientWorkload{},
		// These have no effect here. With their defaults, a file omits them.
		Patience: nemesis.TTLs(0.2), Stagger: nemesis.TTLs(0.1),
	}
	if s.isFenced {
		w.Resource = s.bounds.Resource
	}
	if s.hasOpener() {
		w.Clients[opener] = scenarios.ClientWorkload{Start: new(span(0)), Rounds: 1}
	}
	start := s.holderStart()
	own := scenarios.ClientWorkload{Start: new(span(start)), Rounds: 1, Hold: span(s.work)}
	if s.setup == freeLock {
		own.Retry = span(10 * quickRetry)
	}
	if s.hasEarlierHold() {
		// The first hold outlasts the window, so the second gets the whole work.
		first := s.firstHold()
		w.Windows = []scenarios.Window{{Client: holder, To: span(start + first), Hold: span(first)}}
		own.Rounds = 2
		if s.setup == freeLock {
			own.Think = span(diskTime)
		}
	}
	w.Clients[holder] = own
	if s.rival > 0 {
		rival := scenarios.ClientWorkload{Start: new(span(s.rival)), Rounds: 1, Retry: span(s.retry)}
		if !s.polls {
			rival.Retry = span(s.length)
		}
		w.Clients[s.rivalName()] = rival
	}
	return w
}

func cut(client string, nodes []string, mode cluster.CutMode) nemesis.Fault {
	return nemesis.Cut{From: []string{client}, To: nodes, Mode: mode}
}

// atAcquire fires when the holder first asks for the hold that is tested.
func (s script) atAcquire() nemesis.Trigger {
	if s.hasEarlierHold() {
		return nemesis.Trigger{Op: history.Acquire, Type: history.Invoke, Client: holder, Nth: 2}
	}
	return nemesis.Trigger{}
}

// setupSteps returns the steps that do not count as faults.
func (s script) setupSteps() nemesis.Plan {
	var steps nemesis.Plan
	if rate := s.bounds.ClockRate; rate > 0 {
		steps = append(steps, nemesis.Step{Fault: nemesis.Clock{Node: allNodes, Rate: 1 + rate}})
	}
	if s.voters() <= s.quorum() || s.bounds.minority == answering {
		return steps
	}
	if s.setup == afterOwnHold { // the first hold lacks n1's vote, so the second can get it before the release arrives
		steps = append(steps, nemesis.Step{
			When:  nemesis.Trigger{Op: history.Acquire, Type: history.Invoke, Client: holder},
			Fault: nemesis.ErrorReply{Node: []string{firstNode}, Reply: unavailable},
			For:   span(s.firstHold() / 2),
		})
	}
	if s.hasCounters() {
		steps = append(steps, s.unequalCounters()...)
	}
	return append(steps, s.silenceMinority()...)
}

// silenceMinority leaves the holder a bare majority, and makes it wait for the other nodes as long as it can.
func (s script) silenceMinority() (steps nemesis.Plan) {
	minority, when := nodeNames(s.quorum()+1, s.nodes), s.atAcquire()
	if s.setup == afterRefusal {
		// Errors keep the connections open, on which silence costs a longer timeout than on new ones.
		refusal := nemesis.ErrorReply{Node: minority, Reply: unavailable}
		steps, when.At = nemesis.Plan{{Fault: refusal, For: span(s.silentFrom)}}, span(s.silentFrom)
		if s.silentFrom == 0 {
			return steps
		}
	}
	if s.bounds.minority == refusing {
		return append(steps, nemesis.Step{When: when, Fault: cut(holder, minority, cluster.Reset)})
	}
	steps = append(steps, nemesis.Step{When: when, Fault: cut(holder, minority, cluster.Drop), For: span(s.silence)})
	if s.silence == 0 {
		return steps
	}
	if end := s.silence + time.Microsecond; s.hasEarlierHold() {
		when.After = span(end)
	} else {
		when.At = span(s.silentFrom + end)
	}
	return append(steps, nemesis.Step{When: when, Fault: cut(holder, minority, cluster.Reset)})
}

// unequalCounters keeps each pivot out of one earlier hold. A fence fails only if two holders get the same
// token, and tokens from a counter on each node repeat only if the pivots' counters are behind.
func (s script) unequalCounters() nemesis.Plan {
	var steps nemesis.Plan
	exclude := func(client string, from, to int, lasts time.Duration) {
		if from <= to {
			fault := cut(client, nodeNames(from, to), cluster.Reset)
			steps = append(steps, nemesis.Step{Fault: fault, For: span(lasts)})
		}
	}
	switch s.setup {
	case freeLock:
		exclude(opener, 1, 1, 0)
		exclude(holder, 2, s.pivots(), diskTime/2)
	case afterOwnHold: // the holder's first hold lacks n1
		exclude(opener, 2, s.pivots(), 0)
	}
	if s.rival > 0 {
		exclude(s.rivalName(), s.pivots()+1, s.quorum(), 0)
	}
	return steps
}
