package runner

import (
	"testing"
	"time"
)

func TestZoneOfAProgramsTimes(t *testing.T) {
	const h, m, s = time.Hour, time.Minute, time.Second
	stored := func(distance time.Duration) sample { return sample{distance: distance} }
	cutoff := func(distance time.Duration) sample { return sample{distance: distance, isCutoff: true} }
	stale := func(fresh sample) sample {
		fresh.distance, fresh.isDoubtful = fresh.distance-30*m, true
		return fresh
	}
	for name, c := range map[string]struct {
		// own is the zone of the environment.
		own, want time.Duration
		requests  [][]sample
	}{
		"a lease in the own zone":          {8 * h, 8 * h, [][]sample{{stored(8*h + 5*s), cutoff(8 * h)}}},
		"a deadline that only code checks": {-5 * h, -5 * h, [][]sample{{stored(-5*h + 30*s)}}},
		"a long lease in UTC":              {h, 0, [][]sample{{stored(3 * h), cutoff(0)}}},
		"a short deadline in UTC":          {-5 * h, 0, [][]sample{{stored(30 * s)}}},
		"a driver's zone":                  {0, 5*h + 45*m, [][]sample{{cutoff(5*h + 45*m)}, {stored(5*h + 46*m)}}},
		"a stamp in a driver's zone":       {0, -210 * m, [][]sample{{stored(-210 * m), cutoff(-211 * m)}}},
		"a job for later":                  {0, 0, [][]sample{{stored(8 * h)}, {cutoff(0)}}},
		"a backdated row":                  {0, 0, [][]sample{{stored(-h)}}},
		"a lookahead":                      {0, 0, [][]sample{{cutoff(h)}}},
		"a paused worker comes first": {
			0, 0, [][]sample{{stale(stored(m)), stale(cutoff(0))}, {stored(m), cutoff(0)}},
		},
		"a later request changes nothing": {
			h, 0, [][]sample{{stored(m), cutoff(0)}, {cutoff(h)}, {cutoff(h)}},
		},
	} {
		clock, first := wallClock{known: []time.Duration{0, c.own}, isProgram: true}, int64(0)
		clock.resolve(wallTime{&first, 0})
		for _, samples := range c.requests {
			clock.learn(samples...)
		}
		if clock.zone != c.want || first != -c.want.Milliseconds() {
			t.Errorf("%s: got the zone %v and the first time %d, want %v", name, clock.zone, first, c.want)
		}
	}
}
