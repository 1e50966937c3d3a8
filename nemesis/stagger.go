package nemesis

import "time"

// Timers that fire at the same instant run in any order. So each start and each end of a step is late by a few
// nanoseconds of its own, which keep it apart from the other steps and from the timers of the lock:
//
//	0         c1 is granted the lock
//	1s        c1 renews it
//	1s+300ns  c1 is paused "1s after the grant"
//
// The offsets stay within 10 µs for a thousand steps.

// The nanoseconds of a microsecond that a plan uses. The simulator's links have the lower ones,
// and its servers and programs the higher ones.
const firstSlot, slotCount = 300, 200

// slot returns the offset of the ith start or end in a plan.
func slot(i int) time.Duration {
	return time.Duration(i/slotCount)*time.Microsecond + time.Duration(firstSlot+i%slotCount)
}

// staggerStart returns the wait before a step starts.
func staggerStart(step int, wait time.Duration) time.Duration {
	if wait <= 0 {
		return wait
	}
	return wait + slot(2*step)
}

// staggerEnd returns the wait from the start of a step to its end. The step has waited that long to start.
func staggerEnd(step int, waited, lasts time.Duration) time.Duration {
	switch {
	case lasts <= 0:
		return lasts
	case waited <= 0:
		return lasts + slot(2*step+1)
	}
	return lasts + slot(2*step+1) - slot(2*step)
}
