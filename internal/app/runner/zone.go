package runner

import (
	"cmp"
	"slices"
	"time"
)

// A time without a zone, as in a DATETIME, is in the zone of the clock that it was taken from. No setting tells which
// clock that was: a program in Shanghai may store UTC, and one in UTC may let its driver convert to Shanghai. But a
// lease is measured from the present, so its times show their zone:
//
//	UPDATE leases SET until = '08:00:05' WHERE until <= '08:00:00'     at 00:00:00 UTC
//	in UTC      the cutoff is in the future
//	in +08:00   the cutoff is the present, and the lease lasts five seconds

const (
	// All zones are multiples of zoneStep, and within these bounds.
	zoneStep, westernmost, easternmost = 15 * time.Minute, -12 * time.Hour, 14 * time.Hour
	// presentWithin allows for a time that is rounded to seconds.
	presentWithin = 1500 * time.Millisecond
	// farthestSample excludes constants such as 2000-01-01, which are in no zone.
	farthestSample = 100 * 24 * time.Hour
	maxSamples     = 32
)

// sample is a time without a zone, as a request has stored or compared it.
type sample struct {
	// distance is how far the time is from the request if it is in UTC.
	distance time.Duration
	// intervals are what the request may have added to a reading of a clock to get the time.
	intervals []time.Duration
	isCutoff  bool
	// isDoubtful is true if a fault may have made the worker's reading of its clock old or wrong.
	isDoubtful bool
}

func (s sample) isPresentIn(zone time.Duration) bool {
	isPresent := func(added time.Duration) bool { return (s.distance - added - zone).Abs() <= presentWithin }
	return isPresent(0) || slices.ContainsFunc(s.intervals, isPresent)
}

// contradicts reports whether a zone makes the time a cutoff in the future, or a stored time in the past.
func (s sample) contradicts(zone time.Duration) bool {
	if s.isCutoff {
		return s.distance-zone > zoneStep/2
	}
	return s.distance-zone < -zoneStep/2
}

// wallClock finds the zone of the times that come from one clock, and keeps those times in the trace up to date.
type wallClock struct {
	// known are the zones that some setting names, the most likely first. The clock of a program may have another one.
	known      []time.Duration
	isProgram  bool
	samples    []sample
	isSettled  bool
	zone       time.Duration
	unresolved []wallTime
	// declared is the zone in which the server has read the times, if a column with a zone has shown that.
	declared *time.Duration
	// isComparedByServer is true if the times are compared with the server's clock, whose zone then decides.
	isComparedByServer bool
	session            time.Duration
}

// wallTime is a time in the trace, with its Unix milliseconds if it is in UTC.
type wallTime struct {
	recorded *int64
	asUTC    int64
}

// resolve records a time in the clock's zone, now and whenever that changes.
func (c *wallClock) resolve(t wallTime) {
	*t.recorded = t.asUTC - c.zone.Milliseconds()
	if !c.isSettled || !c.isProgram { // a column may yet turn out to have a program's times
		c.unresolved = append(c.unresolved, t)
	}
}

// learn adds the samples of one request.
func (c *wallClock) learn(samples ...sample) {
	if c.isSettled {
		return
	}
	c.samples = append(c.samples, samples...)
	trusted := slices.DeleteFunc(slices.Clone(c.samples), func(s sample) bool { return s.isDoubtful })
	best := c.choose(trusted)
	if best.zone != c.zone {
		c.zone = best.zone
		for _, t := range c.unresolved {
			*t.recorded = t.asUTC - c.zone.Milliseconds()
		}
	}
	isProven := best.isExact() && (!c.isProgram || hasBothKinds(trusted))
	c.isSettled = isProven || len(c.samples) >= maxSamples
}

func hasBothKinds(samples []sample) bool {
	isCutoff, isStored := func(s sample) bool { return s.isCutoff }, func(s sample) bool { return !s.isCutoff }
	return slices.ContainsFunc(samples, isCutoff) && slices.ContainsFunc(samples, isStored)
}

// fit is how well a zone explains some samples. Less is better in each field.
type fit struct {
	zone           time.Duration
	contradictions int
	// rank is 0 if a sample is the present, and otherwise 1 for the declared zone and 2 for any other.
	rank     int
	distance time.Duration
}

func (f fit) isExact() bool { return f.contradictions == 0 && f.rank == 0 }

func (c *wallClock) fitOf(zone time.Duration, samples []sample) fit {
	f := fit{zone: zone, rank: 2}
	if c.declared != nil && *c.declared == zone {
		f.rank = 1
	}
	for _, s := range samples {
		f.distance += (s.distance - zone).Abs()
		if s.contradicts(zone) {
			f.contradictions++
		}
		if s.isPresentIn(zone) {
			f.rank = 0
		}
	}
	return f
}

// choose returns the best known zone. It takes another one only if a stored time and a cutoff agree on it, and no known
// zone can be right: a single time at eight hours from now may be just that.
func (c *wallClock) choose(trusted []sample) fit {
	samples, zones := trusted, append(slices.Clip(c.known), c.session)
	if len(trusted) == 0 {
		samples = c.samples
	}
	if c.isComparedByServer && !slices.ContainsFunc(samples, func(s sample) bool { return s.isCutoff }) {
		zones = []time.Duration{c.session, 0}
	}
	var fits []fit
	for _, zone := range zones {
		fits = append(fits, c.fitOf(zone, samples))
	}
	best := slices.MinFunc(fits, func(a, b fit) int {
		return cmp.Or(a.contradictions-b.contradictions, a.rank-b.rank, cmp.Compare(a.distance, b.distance))
	})
	if best.isExact() || !c.isProgram || !hasBothKinds(trusted) {
		return best
	}
	// In a known zone that contradicts nothing, a lease may have no time that is the present.
	for zone := westernmost; zone <= easternmost && best.contradictions > 0; zone += zoneStep {
		if f := c.fitOf(zone, samples); f.isExact() {
			return f
		}
	}
	return best
}
