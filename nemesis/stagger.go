package nemesis

import "time"

// stagger offsets the waits of a plan with that many steps, since timers that fire at the same instant
// run in any order. The steps of a short plan start one nanosecond apart:
//
//	at 0.5ttl: cut c1 from n3    0.5 TTL
//	at 0.5ttl: cut c2 from n1    0.5 TTL and 1 ns
//
// Their durations are offset by multiples of the number of steps, so that no end coincides with
// another step's start. In a long plan those multiples would reach a millisecond, and meet the
// nanoseconds by which the simulator orders its own events. There each start and each end has an
// offset of its own, which stays within 10 µs for a thousand steps.
type stagger int

// shortPlan is the most steps whose offsets stay within a microsecond.
const shortPlan = 31

// The nanoseconds of a microsecond that a long plan uses. The simulator's links have the lower ones,
// and its servers and programs the higher ones.
const firstSlot, slotCount = 300, 200

// slot returns the offset of the ith start or end in a long plan.
func slot(i int) time.Duration {
	return time.Duration(i/slotCount)*time.Microsecond + time.Duration(firstSlot+i%slotCount)
}

// start returns the wait before a step starts.
func (steps stagger) start(step int, wait time.Duration) time.Duration {
	switch {
	case wait <= 0:
		return wait
	case steps <= shortPlan:
		return wait + time.Duration(step)
	}
	return wait + slot(2*step)
}

// end returns the wait from the start of a step to its end. The step has waited that long to start.
func (steps stagger) end(step int, waited, lasts time.Duration) time.Duration {
	switch {
	case lasts <= 0:
		return lasts
	case steps <= shortPlan:
		return lasts + time.Duration(step*int(steps))
	case waited <= 0:
		return lasts + slot(2*step+1)
	}
	return lasts + slot(2*step+1) - slot(2*step)
}
