//go:build linux && integration

package verdicts

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// TestAHashedNameChangesNoBug runs the gate for locks whose keys have a digest in place of the lock's name.
func TestAHashedNameChangesNoBug(t *testing.T) {
	declaresKeys := func(e known.Entry) bool { return len(e.Config.Keys) > 0 }
	slices.DeleteFunc(load(t).of(known.GoLock), declaresKeys).each(t, func(t *testing.T, e known.Entry) {
		needs.Sampled(t, 25)
		_, want := readRecord(t, e)
		got := bugTitles(describeFindings(wholeGate(t, e, hashVariable+"=1")))
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("the bugs are\n%s\nand with a plain name\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	})
}
