package sim

import (
	"math"
	"time"
)

// clock is a node's wall clock. It is derived from the bubble's time, which serves as every machine's
// monotonic clock and is never changed.
type clock struct {
	since time.Time // bubble time of the last change
	wall  time.Time // what the clock showed then
	rate  float64
	skew  time.Duration // offset when there is no fault
}

func newClock(now time.Time, skew time.Duration) clock {
	return clock{since: now, wall: now.Add(skew), rate: 1, skew: skew}
}

// now returns the wall-clock time at bubble time t.
func (c *clock) now(t time.Time) time.Time {
	d := t.Sub(c.since)
	if c.rate != 1 {
		d = time.Duration(float64(d) * c.rate)
	}
	return c.wall.Add(d)
}

// jump moves the clock at bubble time t.
func (c *clock) jump(t time.Time, by time.Duration) {
	c.wall = c.now(t).Add(by)
	c.since = t
}

func (c *clock) setRate(t time.Time, rate float64) {
	c.wall = c.now(t)
	c.since = t
	c.rate = rate
}

// until returns the bubble time from t until the clock shows wall. The result is capped, for clocks that
// have almost stopped.
func (c *clock) until(t, wall time.Time) time.Duration {
	d := wall.Sub(c.now(t))
	if c.rate == 1 || d <= 0 {
		return d
	}
	if wait := float64(d) / c.rate; wait < math.MaxInt64/2 {
		return time.Duration(wait) + 1
	}
	return math.MaxInt64 / 2
}
