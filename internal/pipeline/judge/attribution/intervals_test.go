package attribution

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestIntervalsAgreeWithAScan(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for size := range 60 {
		var all []interval[int]
		for i := range size {
			from := random.Int64N(100)
			all = append(all, interval[int]{from: from, to: from + random.Int64N(1<<random.IntN(8)), item: i})
		}
		tree := newIntervals(all)
		for from := int64(-1); from < 110; from++ {
			to := from + random.Int64N(5)
			var want []int
			for _, x := range all {
				if x.from <= to && x.to >= from {
					want = append(want, x.item)
				}
			}
			if got := tree.during(from, to); !slices.Equal(got, want) {
				t.Fatalf("%d intervals during [%d, %d]: got %v, want %v", size, from, to, got, want)
			}
		}
	}
}
