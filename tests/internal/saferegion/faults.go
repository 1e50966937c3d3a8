package saferegion

import (
	"iter"
	"math/bits"
	"time"
)

// fault is a set of kinds of fault.
type fault uint8

const (
	pause fault = 1 << iota
	lateMessage
	cutOff
	clockStep
	outage
)

// spend records a fault, and reports whether the bounds allow it.
func (e *explorer) spend(m *moment, f fault) bool {
	isAllowed := m.used&f == 0 && m.faults() < e.AtOnce
	m.used |= f
	return isAllowed
}

func (s state) hasOutage() bool {
	for _, v := range s.votes {
		if v.isDown {
			return true
		}
	}
	return false
}

// groups yields every nonempty group of at most size of the holder's votes. A fault on another node could
// only hinder the rival.
func (s state) groups(size int) iter.Seq[[]int] {
	return func(yield func([]int) bool) {
		for members := uint(1); members < 1<<s.granted; members++ {
			if bits.OnesCount(members) > size {
				continue
			}
			var group []int
			for i := range s.granted {
				if members&(1<<i) != 0 {
					group = append(group, i)
				}
			}
			if !yield(group) {
				return
			}
		}
	}
}

// lifetime returns the least real time for which a key lasts if its node's clock steps.
func (e *explorer) lifetime(step time.Duration) time.Duration {
	return time.Duration(float64(e.TTL-step)/(1+e.ClockRate)) + e.RivalLag
}

// expireKeys removes a key that is old enough. It need not be removed, since keeping it does no harm.
func (e *explorer) expireKeys(m moment) {
	for i, v := range m.votes {
		if next := m; v.hasKey {
			next.atLeast(keyClock(i), e.lifetime(0))
			next.votes[i].hasKey = false
			e.visit(next)
		}
	}
}

func (e *explorer) startFaults(m moment) {
	if next := m; e.Pause > 0 && e.spend(&next, pause) {
		next.isPaused = true
		next.reset(pauseClock)
		e.visit(next)
	}
	if next := m; e.CutOff > 0 && e.spend(&next, cutOff) {
		next.isCutOff = true
		next.reset(cutClock)
		e.visit(next)
	}
	if next := m; e.Step > 0 && e.spend(&next, clockStep) {
		e.stepClocks(next)
	}
	if next := m; e.Outage.Nodes > 0 && e.spend(&next, outage) {
		e.takeDown(next)
	}
	outlastsRelease := e.ReusesValueAfter > 0 && e.LateMessage >= e.ReusesValueAfter
	if next := m; outlastsRelease && e.spend(&next, lateMessage) {
		e.deliverOldRelease(next)
	}
}

// stepClocks places the step at the moment at which it ends the keys. An earlier step ends them no sooner.
func (e *explorer) stepClocks(m moment) {
	for group := range m.groups(e.StepNodes) {
		next := m
		for _, i := range group {
			next.atLeast(keyClock(i), e.lifetime(e.Step))
			next.votes[i].hasKey = false
		}
		e.visit(next)
	}
}

// takeDown begins an outage, in which the nodes keep their data or lose their latest write. Losing a
// renewal counts as losing the grant, which an outage at the start of the hold achieves as well.
func (e *explorer) takeDown(m moment) {
	m.reset(outageClock)
	for group := range m.groups(e.Outage.Nodes) {
		keeps, loses := m, m
		for _, i := range group {
			keeps.votes[i].isDown = true
			loses.votes[i] = vote{isDown: true, forgotToken: true}
			loses.atMost(keyClock(i), e.Outage.Loses)
		}
		if e.Outage.Loses < Everything {
			e.visit(keeps)
		}
		if e.Outage.Loses > 0 {
			e.visit(loses)
		}
	}
}

// deliverOldRelease lets the release of an earlier attempt delete a key of this one.
func (e *explorer) deliverOldRelease(m moment) {
	if m.holder >= reading { // it does the same harm right after the vote, which needs the least delay
		return
	}
	m.atMost(attemptClock, e.LateMessage-e.ReusesValueAfter)
	for i, v := range m.votes {
		if next := m; v.hasKey && !v.isDown {
			next.votes[i].hasKey = false
			e.visit(next)
		}
	}
}

func (e *explorer) endFaults(m moment) {
	if next := m; m.isPaused {
		next.isPaused = false
		e.visit(next)
	}
	if next := m; m.isCutOff {
		next.isCutOff = false
		e.visit(next)
	}
	if next := m; m.hasOutage() {
		next.atLeast(outageClock, e.Outage.AtLeast+e.RivalLag)
		for i := range next.votes {
			next.votes[i].isDown = false
		}
		e.visit(next)
	}
}
