// Package saferegion is an exhaustive model of one hold of a lease lock under bounded faults. It gives the
// answers with which tests/bounds compares the search, so it imports nothing of holdfast.
//
// The model is a timed automaton. [Explore] visits every order of its events at every real-valued time,
// by keeping the possible values of all clocks as a zone.
//
//	design.go   the locks, as parameters
//	holder.go   what the holder and its renewer do
//	faults.go   what goes wrong
//	rival.go    when another client can be granted the lock
//	zone.go     sets of clock values
//
// Messages take no time unless a fault delays them. The holder has a bare majority, because a further vote
// only protects it, and the remaining nodes may be silent. Neither counts as a fault.
//
// The model omits a crash together with a failover, a primary that serves after it was replaced, and
// a message that arrives after a cut has closed its connection.
package saferegion

import (
	"math/bits"
	"time"
)

// Bounds are the circumstances of a hold. Each kind of fault occurs at most once, with any size up to its bound.
type Bounds struct {
	TTL, Work time.Duration
	// Nodes is the number of independent nodes, at most 5.
	Nodes int
	// ClockRate is the fraction by which a node's clock may run fast. It is not a fault.
	ClockRate float64
	// AtOnce is the largest number of faults.
	AtOnce int

	Pause, LateMessage, CutOff time.Duration
	Step                       time.Duration
	StepNodes                  int
	Outage                     Outage

	// RivalLag shifts the time at which a rival can use an expiry or a restart. A caller varies it to
	// learn whether an answer depends on latencies.
	RivalLag time.Duration
}

// Outage is a crash or a failover. To a client they are alike: a node is away, and returns without its
// latest writes.
type Outage struct {
	Nodes   int
	AtLeast time.Duration
	// Loses is the greatest age of a write that may be lost: the interval of fsync, the lag of
	// replication, [Everything], or 0.
	Loses time.Duration
}

// Everything is what a node without persistence loses.
const Everything = 24 * time.Hour

// Safe stands for a harm that no number of faults within the bounds can do. It exceeds every such number.
const Safe = 99

// Answer has the fewest faults that do each harm, or [Safe].
type Answer struct {
	TwoHolders, LostUpdate int
}

// maxVotes is a majority of five nodes.
const maxVotes = 3

// state is the discrete part of the automaton.
type state struct {
	holder  phase
	renewer phase
	// votes are in the order in which they were given, and granted counts them.
	votes            [maxVotes]vote
	granted, refused int
	// slow is the thread whose message is late, if there is one.
	slow thread

	isPaused, isCutOff bool
	used               fault
}

// vote is the state of a node that has voted for the holder.
type vote struct {
	hasKey, isDown bool
	// forgotToken reports whether the node's counter has lost the increment of this vote.
	forgotToken bool
}

// moment is a state with the clock values that it can have.
type moment struct {
	state
	zone
}

type explorer struct {
	Design
	Bounds
	quorum int

	visited map[state][]*zone
	pending []moment
	answer  Answer
}

// Explore returns the harm that is possible within the bounds.
func Explore(d Design, b Bounds) Answer {
	e := &explorer{
		Design: d, Bounds: b, quorum: b.Nodes/2 + 1,
		visited: map[state][]*zone{}, answer: Answer{TwoHolders: Safe, LostUpdate: Safe},
	}
	e.visit(moment{state: state{holder: asking, renewer: stopped}})
	for len(e.pending) > 0 {
		m := e.pending[0]
		e.pending = e.pending[1:]
		if m.faults() >= max(e.answer.TwoHolders, e.answer.LostUpdate) {
			continue
		}
		e.judge(m)
		e.moveHolder(m)
		e.moveRenewer(m)
		e.expireKeys(m)
		e.startFaults(m)
		e.endFaults(m)
	}
	return e.answer
}

func (s state) faults() int { return bits.OnesCount8(uint8(s.used)) }

// visit queues a moment, and the moments that follow from it if only time passes. A pause can leave an
// event overdue, and virtual time does not advance until that event has happened.
func (e *explorer) visit(m moment) {
	if m.isEmpty() {
		return
	}
	later := e.untilNextEvent(m)
	if !later.isEmpty() {
		later.elapse()
		e.queue(e.untilNextEvent(later))
	}
	e.queue(m)
}

// untilNextEvent keeps the clock values at which no event is overdue.
func (e *explorer) untilNextEvent(m moment) moment {
	if limit, isDue := e.holderDeadline(m.state); isDue {
		m.atMost(holderClock, limit)
	}
	if limit, isDue := e.renewerDeadline(m.state); isDue {
		m.atMost(renewerClock, limit)
	}
	if m.isPaused {
		m.atMost(pauseClock, e.Pause)
	}
	if m.isCutOff {
		m.atMost(cutClock, e.CutOff)
	}
	return m
}

// queue adds a moment unless an earlier one includes it.
func (e *explorer) queue(m moment) {
	e.forgetIdleClocks(&m)
	for _, known := range e.visited[m.state] {
		if known.includes(&m.zone) {
			return
		}
	}
	e.visited[m.state] = append(e.visited[m.state], new(m.zone))
	e.pending = append(e.pending, m)
}

// forgetIdleClocks merges the moments that differ only in clocks that nothing reads.
func (e *explorer) forgetIdleClocks(m *moment) {
	isRead := [clocks]bool{
		origin: true, holderClock: true, attemptClock: e.Validity > 0 || m.holder < reading,
		renewerClock: m.renewer != stopped, pauseClock: m.isPaused, cutClock: m.isCutOff, outageClock: m.hasOutage(),
	}
	for i, v := range m.votes {
		isRead[keyClock(i)] = v.hasKey
	}
	for c := range clocks {
		if !isRead[c] {
			m.forget(c)
		}
	}
}
