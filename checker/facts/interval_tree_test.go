package facts

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestTimeIndexAgreesWithAScan(t *testing.T) {
	type item struct {
		Interval
		id int
	}
	random := rand.New(rand.NewPCG(1, 2))
	for size := range 60 {
		var all []item
		for i := range size {
			from := random.Int64N(100)
			all = append(all, item{Interval{From: from, To: from + random.Int64N(1<<random.IntN(8))}, i})
		}
		index := NewTimeIndex(all, func(x item) Interval { return x.Interval })
		for from := int64(-1); from < 110; from++ {
			to := from + random.Int64N(5)
			var want []item
			for _, x := range all {
				if x.From <= to && x.To >= from {
					want = append(want, x)
				}
			}
			if got := index.During(from, to); !slices.Equal(got, want) {
				t.Fatalf("%d intervals during [%d, %d]: got %v, want %v", size, from, to, got, want)
			}
		}
	}
}
