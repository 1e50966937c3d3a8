package checker

import (
	"cmp"
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// Figures of the coverage check that measure availability: the percentage of time in which the
// lock was held during and before the faults, and the longest time that it was free during them.
// They affect no verdict: a lock that refuses is safe, and these show the cost. A workload with
// long pauses between its rounds always has a small percentage.
const (
	HeldDuring  = "held_percent_during_faults"
	HeldBefore  = "held_percent_before_faults"
	LongestFree = "longest_free_seconds_during_faults"
)

// availability adds those figures, for a run with one lock and faults of nonzero duration.
//
//	0 to 4.2    c1 believes
//	3           the primary loses touch with its replicas, and refuses writes
//	7.5 to 10   c2 believes; at 10 all is healed
//
// Of 7 s with a fault the lock was held for 1.2 and 2.5 s: 53 %. It was free for
// at most 3.3 s in a row.
func (f evidence) availability(figures map[string]float64) {
	if len(f.Locks) != 1 {
		return
	}
	broken := facts.Interval{From: facts.Never}
	for _, x := range f.Faults {
		broken.From, broken.To = min(broken.From, x.Start), max(broken.To, x.Stop)
	}
	var taken []facts.Interval
	for _, a := range f.Acquisitions {
		taken = append(taken, a.Belief...)
	}
	slices.SortFunc(taken, func(x, y facts.Interval) int { return cmp.Compare(x.From, y.From) })
	if len(f.Faults) == 0 || broken.To <= broken.From {
		return
	}
	held, free := facts.Covered(taken, broken)
	figures[HeldDuring] = 100 * float64(held) / float64(broken.To-broken.From)
	figures[LongestFree] = float64(free) / 1e9
	if before := (facts.Interval{To: broken.From}); before.To > int64(f.History.Header.TTL)/10 {
		held, _ := facts.Covered(taken, before)
		figures[HeldBefore] = 100 * float64(held) / float64(before.To)
	}
}
