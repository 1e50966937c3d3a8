package saferegion

import (
	"math"
	"time"
)

// clock measures the real time since an event.
type clock int

const (
	origin       clock = iota // always 0
	attemptClock              // since the holder began to ask
	holderClock               // since the holder entered its phase
	renewerClock              // since the renewer entered its phase
	pauseClock
	cutClock
	outageClock
	firstKeyClock
	clocks = firstKeyClock + maxVotes
)

// keyClock measures the time since the key of a vote was set or renewed.
func keyClock(vote int) clock { return firstKeyClock + clock(vote) }

// unbounded is so small that the sum of three bounds does not overflow.
const unbounded = time.Duration(math.MaxInt64 / 4)

// zone is a convex set of clock values, as a difference bound matrix: bound[a][b] is the largest value of
// a - b. Every operation leaves each bound tight. In the zero value, all clocks are 0.
type zone struct {
	bound [clocks][clocks]time.Duration
}

func (z *zone) isEmpty() bool { return z.bound[origin][origin] < 0 }

func (z *zone) atMost(c clock, d time.Duration) { z.constrain(c, origin, d) }

func (z *zone) atLeast(c clock, d time.Duration) { z.constrain(origin, c, -d) }

// constrain keeps the values with a - b <= d.
func (z *zone) constrain(a, b clock, d time.Duration) {
	if z.isEmpty() || z.bound[a][b] <= d {
		return
	}
	if z.bound[b][a]+d < 0 {
		z.bound[origin][origin] = -1
		return
	}
	for from := range clocks {
		for to := range clocks {
			if z.bound[from][a] < unbounded && z.bound[b][to] < unbounded {
				z.bound[from][to] = min(z.bound[from][to], z.bound[from][a]+d+z.bound[b][to])
			}
		}
	}
}

// elapse lets any amount of time pass.
func (z *zone) elapse() {
	for c := origin + 1; c < clocks; c++ {
		z.bound[c][origin] = unbounded
	}
}

// reset sets a clock to 0.
func (z *zone) reset(c clock) {
	for other := range clocks {
		z.bound[c][other], z.bound[other][c] = z.bound[origin][other], z.bound[other][origin]
	}
	z.bound[c][c] = 0
}

// forget lets a clock have any value.
func (z *zone) forget(c clock) {
	for other := range clocks {
		z.bound[c][other], z.bound[other][c] = unbounded, z.bound[other][origin]
	}
	z.bound[c][c] = 0
}

func (z *zone) includes(other *zone) bool {
	for a := range clocks {
		for b := range clocks {
			if z.bound[a][b] < other.bound[a][b] {
				return false
			}
		}
	}
	return true
}
