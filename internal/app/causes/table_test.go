package causes

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// TestWording is the only test that has the titles and fixes. Other tests name a cause by its ID.
func TestWording(t *testing.T) {
	var text strings.Builder
	for _, c := range table {
		fmt.Fprintf(&text, "%s (%s)\n  title: %s\n  fix: %q\n", c.ID, c.Severity, c.Title, c.Fix)
		for _, store := range slices.Sorted(maps.Keys(c.FixIn)) {
			fmt.Fprintf(&text, "  fix in %s: %q\n", store, c.FixIn[store])
		}
		if c.FixInSpring != "" {
			fmt.Fprintf(&text, "  and on the JVM: %q\n", c.FixInSpring)
		}
	}
	golden.Check(t, "causes.txt", text.String())
}

// Baselines store kinds, so each kind must be a cause that the manual describes.
func TestKindsAreDocumentedCauses(t *testing.T) {
	page, err := os.ReadFile("../../../docs/causes.md")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[ID]bool{}
	for _, c := range table {
		if seen[c.ID] || len(c.rules) == 0 {
			t.Errorf("%s is listed twice, or has no rule", c.ID)
		}
		seen[c.ID] = true
		var kinds []ID
		for _, r := range c.rules {
			if r.when != 0 {
				kinds = append([]ID{c.kind()}, kinds...)
			}
		}
		for _, kind := range kinds {
			if !strings.Contains(string(page), fmt.Sprintf("\n## %s\n", kind)) {
				t.Errorf("%s has the kind %s, which has no section in the manual: run make docs", c.ID, kind)
			}
		}
	}
}

// A fault excuses a broken invariant only if it has struck.
func TestAFaultThatNeverStruckExcusesNothing(t *testing.T) {
	recorded := &trace.Trace{
		Events: []trace.Event{{Kind: trace.Redis, Caller: trace.Caller{Worker: 1}, Request: 1}},
		Exits:  []trace.Exit{{}}, Invariant: trace.Invariant{Broken: "oversold", Repeated: -1},
	}
	recorded.Missed = true
	if d := Diagnose(facts.Examine(recorded, facts.NewProfile(nil, nil))); d.Kind != Race {
		t.Errorf("without a fault, the kind is %s", d.Kind)
	}
	recorded.Missed, recorded.Faults = false, []trace.Fault{{Effect: trace.LostWrites, Worker: 1}}
	if d := Diagnose(facts.Examine(recorded, facts.NewProfile(nil, nil))); d.Kind != Failover {
		t.Errorf("after a failover, the kind is %s", d.Kind)
	}
}
