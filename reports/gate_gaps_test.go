package reports

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

func TestMergeChecks(t *testing.T) {
	var got []string
	for _, g := range mergeChecks([]judge.Gap{
		{Scenario: "a", Check: "exclusion", State: judge.Tolerated},
		{Scenario: "a", Check: "lease", State: judge.Tolerated},
		{Scenario: "a", Check: "assumptions", State: judge.New},
		{Scenario: "b", Check: "lease", State: judge.Tolerated},
	}) {
		got = append(got, g.Scenario+": "+g.Check)
	}
	if want := []string{"a: exclusion and 1 more check", "a: assumptions", "b: lease"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
