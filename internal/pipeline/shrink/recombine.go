package shrink

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/nemesis"
	"github.com/holdfast-io/holdfast/scenarios"
)

// recombined returns a short scenario with up to [enoughFaults] faults of the recording, at random times and with
// other durations. Half of the scenarios take their faults from around the violation, and half have two clients.
func (r *recording) recombined(v checker.Found, rng *rand.Rand) *scenarios.Scenario {
	x := r.incidentOf(v)
	isFar := func(f injection) bool { return f.Start > x.to || f.Stop < x.from-r.ttls(2) }
	among := r.injected
	if near := slices.DeleteFunc(slices.Clone(among), isFar); len(near) > 0 && rng.IntN(2) == 0 {
		among = near
	}
	s := *r.scenario
	s.Nemesis, s.Workload.Windows = nil, nil
	var end int64
	for range 1 + rng.IntN(enoughFaults) {
		step := among[rng.IntN(len(among))].Step
		start, percent := rng.Int64N(r.ttls(1.5)), 30+rng.Int64N(150)
		lasts := step.For.Of(r.History.Header.TTL).Nanoseconds() * percent / 100
		step.When.At, step.When.Nth = r.span(start), 0
		if !step.For.IsZero() {
			step.For = r.span(max(lasts, r.ttls(0.001)))
		}
		s.Nemesis, end = append(s.Nemesis, step), max(end, start+lasts)
	}
	slices.SortStableFunc(s.Nemesis, func(a, b nemesis.Step) int { return cmp.Compare(a.When.At.TTLs, b.When.At.TTLs) })
	s.Length = r.span(end + r.ttls(1))
	if rng.IntN(2) == 0 {
		return cmp.Or(withClients(2)(&s), &s)
	}
	return &s
}
