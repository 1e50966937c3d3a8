package facts_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestStores(t *testing.T) { textcase.Check(t, "testdata/stores", storeViews) }

var storeViews = textcase.Views{
	"refusals": func(f *facts.Facts) []string {
		lines := []string{fmt.Sprint("refusals: ", len(f.Refused))}
		for _, event := range f.Refused {
			lines = append(lines, fmt.Sprintf("  %s at %s", f.LockAt(event), textcase.Event(f, event)))
		}
		return lines
	},
	"claims": func(f *facts.Facts) (lines []string) {
		for _, pattern := range slices.Sorted(maps.Keys(f.Profile.Claims)) {
			claim, lock := f.Profile.Claims[pattern], f.Profile.Locks[pattern]
			timing := map[facts.Timing]string{facts.Flag: "flag", facts.Stamp: "stamp", facts.Deadline: "deadline"}
			lines = append(lines, fmt.Sprintf("claim: %s, %s, lease %s, renewed %t, reusable %t",
				lock.Example, timing[claim.Timing], lock.TTL, lock.Renewed, claim.IsReusable))
		}
		if lines == nil {
			return []string{"claim: none"}
		}
		return lines
	},
	"reclaims": func(f *facts.Facts) []string {
		lines := []string{fmt.Sprint("reclaims: ", len(f.Reclaims()))}
		for _, s := range f.Reclaims() {
			lines = append(lines, "  reads at "+textcase.Event(f, s.Read), "  writes at "+textcase.Event(f, s.Write))
		}
		return lines
	},
	"disconnection": func(f *facts.Facts) []string {
		return []string{"the first hold loses its connection at " + textcase.Event(f, f.Disconnection(f.Holds[0]))}
	},
	"evidence": func(f *facts.Facts) []string {
		return []string{fmt.Sprintf("takes a lock: %t, changes what is checked: %t, competes: %t",
			f.TakesLock(), f.ChangesChecked(), f.Competes())}
	},
}
