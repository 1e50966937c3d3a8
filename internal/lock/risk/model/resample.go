package model

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/lock/risk/pauses"
)

// entries are some entries of a log: their number and their total length. In a bootstrap sample, each has a weight.
type entries struct{ count, seconds float64 }

func entriesOf(lengths ...time.Duration) entries {
	e := entries{count: float64(len(lengths))}
	for _, length := range lengths {
		e.seconds += length.Seconds()
	}
	return e
}

// plus adds other entries with a weight.
func (e entries) plus(other entries, weight float64) entries {
	return entries{e.count + weight*other.count, e.seconds + weight*other.seconds}
}

// rankedLog is a log from its longest entry down, in groups that are resampled as a whole.
type rankedLog struct {
	// ends has the number of entries up to the end of each group.
	ends   []int
	groups []entries
}

// rank divides a log into groups that end at the given numbers of entries.
func rank(log *pauses.Log, ends []int) rankedLog {
	r, before := rankedLog{ends: slices.Compact(slices.Sorted(slices.Values(ends)))}, 0
	for _, end := range r.ends {
		r.groups = append(r.groups, entriesOf(log.Lengths[len(log.Lengths)-end:len(log.Lengths)-before]...))
		before = end
	}
	return r
}

// groupOf returns the group that ends after n entries.
func (r rankedLog) groupOf(n int) int {
	i, _ := slices.BinarySearch(r.ends, n)
	return i
}

// totals returns the entries up to the end of each group, after some unseen ones. A non-nil rng resamples them.
func (r rankedLog) totals(unseen entries, rng *rand.Rand) []entries {
	totals, sum := make([]entries, len(r.groups)), unseen
	for i, group := range r.groups {
		weight := 1.0
		if rng != nil && group.count > 0 {
			weight = gamma(int(group.count), rng) / group.count
		}
		sum = sum.plus(group, weight)
		totals[i] = sum
	}
	return totals
}

// gamma returns the sum of n exponential variates.
func gamma(n int, rng *rand.Rand) float64 {
	const many = 100
	if n > many {
		return max(0, float64(n)+math.Sqrt(float64(n))*rng.NormFloat64())
	}
	sum := 0.0
	for range n {
		sum += rng.ExpFloat64()
	}
	return sum
}
