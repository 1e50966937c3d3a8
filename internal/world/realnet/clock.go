package realnet

import "time"

// Clock is the virtual clock of a database in one run. The zero value shows virtual time.
type Clock struct {
	latest time.Time
	// stops are the intervals in which the clock is frozen, in order and without overlap.
	stops []interval
}

type interval struct{ from, to time.Time }

// Latest returns the latest time that a session has got.
func (c *Clock) Latest() time.Time { return c.latest }

// Stop freezes the clock for a duration. It stays behind virtual time afterwards.
func (c *Clock) Stop(from time.Time, length time.Duration) {
	next := interval{from, from.Add(length)}
	if n := len(c.stops); n > 0 && c.stops[n-1].to.After(from) {
		next.from = c.stops[n-1].to
	}
	if next.to.After(next.from) {
		c.stops = append(c.stops, next)
	}
}

// Tick returns the time of a request. No two are equal, as on a real server, because a program may use one as a token.
func (c *Clock) Tick(now time.Time) time.Time {
	var lag time.Duration
	for _, s := range c.stops {
		lag += min(max(now.Sub(s.from), 0), s.to.Sub(s.from))
	}
	now = now.Add(-lag).Truncate(time.Microsecond)
	if !now.After(c.latest) {
		now = c.latest.Add(time.Microsecond)
	}
	c.latest = now
	return now
}
