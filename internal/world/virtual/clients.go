package virtual

import "time"

// On real machines, no two clients start at the same instant, and their clocks never agree exactly. In virtual time
// both would hold, and a generator that is seeded with the time would draw the same tokens in every client:
//
//	          its program starts     its lock is built, by its clock
//	client 1  -1h                    0
//	client 2  -1h - startupGap       clockSkew
//
// The gaps are small on purpose. Replicas that are deployed together do start in the same second, so a generator that
// is seeded with whole seconds is a bug. A larger skew would be a fault of the clock.
const (
	// StartupLead is how long before a run an original starts, at least, by its own clock.
	StartupLead = time.Hour
	startupGap  = 1234567 * time.Nanosecond
	clockSkew   = time.Microsecond
)

// SetClient prepares a program to become the original of the nth client of a lock, counted from 0. Its random numbers
// and its clock then differ from those of the other clients, and so do those of its copies.
func (p *Program) SetClient(nth int) {
	p.Seed = int64(nth + 1)
	p.Behind = StartupLead + time.Duration(nth)*startupGap
	p.skew = time.Duration(nth) * clockSkew
}
