package holdfast

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/reports"
)

// TestEachMistakeIsToldOnce: one that is accepted or was told before hides no other.
func TestEachMistakeIsToldOnce(t *testing.T) {
	f := &failures{path: "known.json", accepted: []reports.Finding{{Lock: lockName, Scenario: "calm", Check: "load", Kind: "storm"}}}
	run := reports.Run{Lock: lockName, Scenario: "calm"}
	storm, foreign := reports.Cause{Check: "load", Kind: "storm"}, reports.Cause{Check: "ownership", Kind: "foreign-delete"}
	names := func(all []reports.Cause) (out []string) {
		for _, c := range all {
			out = append(out, c.Name())
		}
		return out
	}
	fresh, known := f.news(run, []reports.Cause{storm, foreign})
	if got := names(fresh); !slices.Equal(got, []string{"ownership: foreign-delete"}) || len(known) != 1 {
		t.Errorf("told %q, known %q", got, known)
	}
	run.Scenario = "slow-work"
	fresh, known = f.news(run, []reports.Cause{foreign, storm})
	if got := names(fresh); !slices.Equal(got, []string{"load: storm"}) || !slices.Equal(known, []string{"ownership: foreign-delete, as in calm"}) {
		t.Errorf("then told %q, known %q", got, known)
	}
}

func TestAWordForNoAcceptsNothing(t *testing.T) {
	for word, want := range map[string]bool{"": false, "0": false, "False": false, "off": false, "1": true, "true": true} {
		if t.Setenv(acceptVariable, word); accepting() != want {
			t.Errorf("%q accepts: %v", word, !want)
		}
	}
}

func TestAPanicWithNothingBrokenIsNeverAccepted(t *testing.T) {
	for scenario, want := range map[string]int{"calm": 1, "node-stall": 0} {
		f := &failures{accepted: []reports.Finding{{Lock: lockName, Scenario: scenario, Check: "conduct", Kind: "panic"}}}
		fresh, _ := f.news(reports.Run{Lock: lockName, Scenario: scenario}, []reports.Cause{{Check: "conduct", Kind: "panic"}})
		if len(fresh) != want {
			t.Errorf("%s: %d new findings, want %d", scenario, len(fresh), want)
		}
	}
}

// TestTwoTestsAcceptIntoOneFile, each of which has read it before the other wrote.
func TestTwoTestsAcceptIntoOneFile(t *testing.T) {
	t.Setenv(acceptVariable, "1")
	c := Config{Baseline: filepath.Join(t.TempDir(), "accepted.json")}
	var both []*failures
	for _, scenario := range []string{"calm", "slow-work"} {
		f, err := c.failures()
		if err != nil {
			t.Fatal(err)
		}
		f.found = []reports.Finding{{Lock: lockName, Scenario: scenario, Check: "exclusion", Kind: "overrun"}}
		both = append(both, f)
	}
	for _, f := range both {
		f.close(t)
	}
	if f, err := c.failures(); err != nil || len(f.accepted) != 2 {
		t.Errorf("the file has %+v: %v", f, err)
	}
}
