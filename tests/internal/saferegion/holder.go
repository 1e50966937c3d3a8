package saferegion

import "time"

// phase is where a thread of the holder is.
type phase uint8

// The phases of the main thread, in their order. The hold ends with the release that follows the last.
const (
	asking         phase = iota
	awaitingVote         // a node has voted, and its reply is on the way
	awaitingSilent       // a node does not vote
	reading
	working
	checked // nothing can stop the write any more
	writing
	written
)

// The phases of the renewer.
const (
	sleeping phase = written + 1 + iota
	renewing
	awaitingRenewal
	stopped
)

type thread uint8

const (
	noThread thread = iota
	mainThread
	renewerThread
)

// enter returns the moment at which a thread has begun a phase.
func (m moment) enter(t thread, p phase) moment {
	if m.slow == t {
		m.slow = noThread
	}
	if t == mainThread {
		m.holder = p
		m.reset(holderClock)
	} else {
		m.renewer = p
		m.reset(renewerClock)
	}
	return m
}

// send begins a phase that lasts until a message arrives, on time or late.
func (e *explorer) send(m moment, t thread, p phase) {
	m = m.enter(t, p)
	e.visit(m)
	if e.LateMessage > 0 && e.spend(&m, lateMessage) {
		m.slow = t
		e.visit(m)
	}
}

// latency returns the longest time that a thread's message takes.
func (e *explorer) latency(s state, t thread) time.Duration {
	if s.slow == t {
		return e.LateMessage
	}
	return 0
}

// holderDeadline returns the longest time that the main thread stays in its phase, if there is one.
func (e *explorer) holderDeadline(s state) (time.Duration, bool) {
	switch {
	case s.holder == writing: // a pause does not stop a message that has left
		return e.latency(s, mainThread), true
	case s.isPaused, s.holder == awaitingVote && s.isCutOff:
		return 0, false
	case s.holder == awaitingSilent:
		return e.Timeout, true
	case s.holder == working:
		return e.Work, true
	}
	return e.latency(s, mainThread), true
}

func (e *explorer) moveHolder(m moment) {
	if m.isPaused && m.holder != writing {
		return
	}
	switch m.holder {
	case asking:
		e.ask(m)
	case awaitingVote:
		if !m.isCutOff {
			e.receive(m)
		}
	case awaitingSilent:
		e.receive(m)
	case reading:
		e.visit(m.enter(mainThread, working))
	case working:
		e.visit(e.whileValid(m).enter(mainThread, checked))
	case checked:
		e.send(m, mainThread, writing)
	case writing:
		e.visit(m.enter(mainThread, written))
	}
}

// ask asks the next node, or takes the lock after the last. An attempt that fails does no harm, so it is
// not followed.
func (e *explorer) ask(m moment) {
	if m.granted+m.refused == e.Nodes {
		m = e.whileValid(m)
		if e.RenewsEvery > 0 {
			m = m.enter(renewerThread, sleeping)
		}
		e.send(m, mainThread, reading)
		return
	}
	if silent := m; m.refused < e.Nodes-e.quorum {
		silent.refused++
		e.visit(silent.enter(mainThread, awaitingSilent))
	}
	if m.granted < e.quorum && !m.isCutOff {
		m.votes[m.granted].hasKey = true
		m.reset(keyClock(m.granted))
		m.granted++
		e.send(m, mainThread, awaitingVote)
	}
}

// receive ends the wait for a node, within the timeout.
func (e *explorer) receive(m moment) {
	if e.AsksAtOnce {
		m.atMost(attemptClock, e.Timeout)
	} else {
		m.atMost(holderClock, e.Timeout)
	}
	e.visit(m.enter(mainThread, asking))
}

// whileValid keeps the times at which the holder trusts its lease.
func (e *explorer) whileValid(m moment) moment {
	if e.Validity > 0 {
		m.atMost(attemptClock, e.Validity)
	}
	return m
}

// isUnreachable reports whether the holder cannot reach the only node of a lock that renews.
func (s state) isUnreachable() bool { return s.isCutOff || s.votes[0].isDown }

// renewerDeadline returns the longest time that the renewer stays in its phase, if there is one.
func (e *explorer) renewerDeadline(s state) (time.Duration, bool) {
	switch {
	case s.renewer == stopped, s.renewer != sleeping && s.isUnreachable():
		return 0, false
	case s.isPaused && s.renewer != renewing:
		return 0, false
	case s.renewer == sleeping:
		return e.RenewsEvery, true
	}
	// After the timeout, the client library sends the renewal again.
	return min(e.latency(s, renewerThread), e.Timeout), true
}

func (e *explorer) moveRenewer(m moment) {
	switch {
	case m.renewer == stopped, m.isPaused && m.renewer != renewing:
	case m.renewer == sleeping:
		m.atLeast(renewerClock, e.RenewsEvery)
		e.send(m, renewerThread, renewing)
	case m.isUnreachable():
		m.atLeast(renewerClock, e.RetriesFor)
		e.visit(m.enter(renewerThread, stopped))
	case m.renewer == awaitingRenewal:
		e.visit(m.enter(renewerThread, sleeping))
	case m.votes[0].hasKey:
		m.reset(keyClock(0))
		e.send(m, renewerThread, awaitingRenewal)
	default:
		e.visit(m.enter(renewerThread, stopped))
	}
}
