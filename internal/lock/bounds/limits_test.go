//go:build integration

package bounds

import "testing"

// TestLimits compares limits with those that follow from the timeline of a hold. A dimension that is
// not listed has none.
func TestLimits(t *testing.T) {
	type limits = map[Dimension]float64
	for _, c := range []struct {
		name, lock, bounds string
		harm               Harm
		want               limits
	}{
		// Two silent nodes cost 0.1 s, so 0.1 + work + pause + step must stay below the TTL.
		{"shrink", "redlock", pauseAndStep, TwoHolders, limits{Work: 3.9, Pause: 2.9, ClockStep: 0.9, TTL: 11.1}},
		{"grow", "redlock", pauseAndStep + ", at-once: 1", LostUpdate,
			limits{Work: 5.9, Pause: 4.9, ClockStep: 4.9, TTL: 9.1}},
		{"no TTL helps against a crash", "basic", "work: 5s, crash: {aof: none, down-at-least: 1s}", LostUpdate,
			limits{Work: 1, CrashDowntime: 5}},
		{"nor against a failover", "basic", "work: 5s, failover: {lag: 1s, down-at-least: 2s}", TwoHolders,
			limits{Work: 2, FailoverDowntime: 5}},
		{"a timeout decides, however short the work", "redlock", "work: 1s, late-message: 200ms", TwoHolders,
			limits{LateMessage: 0.05}},
		{"a rate", "basic", "work: 8s, clock-rate: 10%", TwoHolders, limits{Work: 10 / 1.1, ClockRate: 0.25, TTL: 8.8}},
		// A renewal is due every third of a TTL.
		{"renewal", "watchdog", "work: 25s, pause: 5s, clock-step: {by: 2s}", LostUpdate,
			limits{Work: 3, Pause: 4.667, ClockStep: 1.667, TTL: 10.5}},
		// The allowance of a tenth of the TTL must cover the step, less the millisecond until the vote.
		{"an allowance", "redlock-checks", "work: 9s, clock-step: {by: 800ms}", TwoHolders,
			limits{ClockStep: 1, TTL: 7.99}},
	} {
		t.Run(c.name, func(t *testing.T) {
			search, b := New(lockNamed(t, c.lock)), parse(t, c.bounds)
			for _, d := range b.Dimensions() {
				got := search.Limit(t.Context(), b, c.harm, d)
				want, exists := c.want[d]
				caution, tolerance := want-got.Value, precision.Seconds()
				if d.IsMinimum() {
					caution = -caution
				}
				if d == ClockRate {
					tolerance /= b.TTL.Seconds()
				}
				if d == TTL && search.lock.Spec.Drift > 0 {
					tolerance /= search.lock.Spec.Drift
				}
				isClose := got.Status == LimitFound && caution >= -1e-9 && caution <= tolerance
				if exists && !isClose || !exists && got.Status != LimitNone {
					t.Errorf("%+v, want %v on the cautious side (a limit exists: %v)", got, want, exists)
				}
			}
		})
	}
}
