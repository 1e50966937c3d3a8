//go:build linux && (integration || long)

package generated

import (
	"fmt"
	"testing"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
	"github.com/holdfast-io/holdfast/tests/internal/phasecount"
)

// TestPhases prints what each phase of the quick search costs and finds.
func TestPhases(test *testing.T) {
	t := newTester(test)
	var count phasecount.Count
	seen := map[program.Spec]bool{}
	for s := range t.selection(ratedPrograms) {
		if len(seen) == *programsFlag {
			break
		}
		if !seen[s] {
			seen[s] = true
			fails := func() bool { return verdictOf(t.test(s, mode{quick: true, first: true})).Fails() }
			count.Add(test, s.String(), fails)
		}
	}
	if len(seen) == 0 {
		t.Fatal("no program was selected")
	}
	fmt.Print(&count)
}
