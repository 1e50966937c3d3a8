package judge

import (
	"reflect"
	"testing"
)

// anyCause is the migration of an entry that accepts every cause.
type anyCause struct{}

func (anyCause) Accepts(Finding) bool { return true }

func TestAQuickSearchKeepsTheEntriesOfABaseline(t *testing.T) {
	broad := Finding{Lock: "shop", Scenario: SearchPrefix + "crash", Check: "invariant", Kind: "race"}
	narrow := broad
	narrow.Cause, broad.Migration = "stale-read", anyCause{}
	for isQuick, want := range map[bool]Finding{false: narrow, true: broad} {
		coverage := &Coverage{Quick: isQuick, Complete: !isQuick}
		r := Report{
			Shards:   Shards{Of: 1, Have: []int{1}},
			Cases:    []Case{{Lock: "shop", Scenario: SearchName, Status: CaseFailed, Coverage: coverage}},
			Findings: []SuiteFinding{{Finding: narrow}},
		}
		if got := r.Narrowed(broad); !reflect.DeepEqual(got, []Finding{want}) {
			t.Errorf("quick %v: the entry becomes %+v, want %+v", isQuick, got, want)
		}
		if got := r.conclusive(broad); got == isQuick {
			t.Errorf("quick %v: an entry that no run shows counts as fixed: %v", isQuick, got)
		}
	}
}
