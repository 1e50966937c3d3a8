package judge

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/history"
)

// On real servers no fault starts at exactly 0.
func TestAJumpBeforeTheFirstCommandIsAnOffset(t *testing.T) {
	for firstCommand, want := range map[int]bool{1: false, 3: true} {
		e := evidence{Facts: &facts.Facts{
			History: &history.History{Header: history.Header{Strict: true}},
			Faults:  []facts.Fault{{Fault: "clock", Start: 20_000, StartIndex: 2}},
			Keys:    &facts.Keys{Touches: []facts.Touch{{Index: firstCommand}}},
		}}
		if got := e.hasClockOffset(); got != want {
			t.Errorf("the jump is event 2 and the first command event %d: got %v, want %v", firstCommand, got, want)
		}
	}
}
