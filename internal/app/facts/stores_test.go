package facts_test

import (
	"fmt"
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
	"takeover": func(f *facts.Facts) []string {
		former, next := f.LeaseRowTakeover()
		if former == nil {
			return []string{"takeover: none"}
		}
		return []string{
			fmt.Sprintf("takeover: by w%d from w%d at %s", next.Worker, former.Worker, textcase.Time(next.From)),
			fmt.Sprint("the former holder writes afterwards: ", f.WritesAfterTakeover(former, next)),
		}
	},
	"evidence": func(f *facts.Facts) []string {
		return []string{fmt.Sprintf("takes a lock: %t, changes what is checked: %t, competes: %t",
			f.TakesLock(), f.ChangesChecked(), f.Competes())}
	},
}
