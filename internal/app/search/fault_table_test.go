package search

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

func TestEveryKindIsPlanned(t *testing.T) {
	for _, kind := range plan.Kinds() {
		row := rowOf(kind)
		hasRounds := len(row.rounds) > 0 && row.applies != nil
		if row.kind != kind || (!hasRounds && kind != plan.ClockAhead) {
			t.Errorf("faultTable needs a row for %s, with rounds and applies", kind)
		}
	}
	if len(faultTable) != len(plan.Kinds()) {
		t.Errorf("faultTable has %d rows for the %d kinds of package plan", len(faultTable), len(plan.Kinds()))
	}
}

func TestListedRoundsAreInTheTable(t *testing.T) {
	for _, r := range slices.Concat(lockRounds, holderRounds, delayRounds, laterRounds, handOvers) {
		if !slices.Contains(rowOf(r.kind).rounds, r.length) {
			t.Errorf("the row of %s lacks the length %d", r.kind, r.length)
		}
	}
}
