package explore

import (
	"slices"
	"testing"
)

func TestSpread(t *testing.T) {
	for n, want := range map[int][]int{0: {}, 1: {0}, 6: {0, 4, 2, 1, 5, 3}} {
		if got := spread(n); !slices.Equal(got, want) {
			t.Errorf("spread(%d) = %v, want %v", n, got, want)
		}
	}
}

// TestCallSitesDivideClasses uses a lock that sends EVAL from two places during a release.
func TestCallSitesDivideClasses(t *testing.T) {
	h := script("c1 release invoke", "c1 n1 EVAL 1 key", "c1 n1 EVAL 1 key", "c1 release ok")
	for _, c := range []struct {
		sites map[int]int
		same  bool
	}{{map[int]int{1: 7, 2: 7}, true}, {map[int]int{1: 7, 2: 8}, false}, {nil, false}} {
		var plans []plan
		for _, at := range pointsWithSites(h, c.sites) {
			if at.cmd != "" {
				plans = append(plans, planWith(fault{kind: "lost reply", at: at}))
			}
		}
		if n := classify(plans); len(plans) != 2 || (n == 1) != c.same {
			t.Errorf("sites %v: %d plans in %d classes", c.sites, len(plans), n)
		}
	}
}

// TestErrorRepliesDivideClasses: a server that is out of memory still executes DEL, unlike one
// that answers with the other errors.
func TestErrorRepliesDivideClasses(t *testing.T) {
	var plans []plan
	for _, b := range faultsAt(point{cmd: "SET", fires: true}, 0) {
		if b.kind == "error replies" {
			plans = append(plans, planWith(b))
		}
	}
	if n := classify(plans); n != len(errorReplies) {
		t.Errorf("%d kinds of error are in %d classes", len(errorReplies), n)
	}
}
