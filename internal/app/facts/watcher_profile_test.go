package facts_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// A run needs an observation only if the requests do not show the holds. Any other would spoil its forecast.
func TestARunGetsOnlyTheObservationsThatItNeeds(t *testing.T) {
	p := facts.NewProfile(nil, nil)
	p.Locks = map[string]facts.Lock{"plain": {Conditional: true}, "record": {Conditional: true}, "script": {}}
	p.Observed = map[string]facts.Observed{
		"plain": {}, "record": {Releases: []trace.Hash{1}}, "script": {}, "housekeeping": {},
	}
	got, want := slices.Sorted(maps.Keys(p.ForRuns().Observed)), []string{"record", "script"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
