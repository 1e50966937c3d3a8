package search

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestFindDefaultAnswer(t *testing.T) {
	stubbed := trace.Event{Checked: true}
	telemetry, charge := trace.Event{DefaultAnswer: true}, trace.Event{DefaultAnswer: true, Checked: true}
	for name, c := range map[string]struct {
		events []trace.Event
		want   int
	}{
		"every call has a stub":   {[]trace.Event{stubbed}, -1},
		"no such call is checked": {[]trace.Event{stubbed, telemetry}, 1},
		"a checked call follows":  {[]trace.Event{telemetry, stubbed, charge}, 2},
	} {
		if got := findDefaultAnswer(&trace.Trace{Events: c.events}); got != c.want {
			t.Errorf("%s: got event %d, want %d", name, got, c.want)
		}
	}
}
