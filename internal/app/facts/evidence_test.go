package facts

import (
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestARowThatIsSkippedIsContended(t *testing.T) {
	claim := func(worker int, outcome trace.Outcome) (e trace.Event) {
		e.Worker, e.Kind, e.Answered = worker, trace.Postgres, 1
		e.Op = trace.Op{Verb: trace.Lock, Write: true, Outcome: outcome}
		return e
	}
	for name, c := range map[string]struct {
		events []trace.Event
		want   bool
	}{
		"a rival finds nothing": {[]trace.Event{claim(1, 0), claim(2, trace.Unchanged)}, true},
		"the holder polls":      {[]trace.Event{claim(1, 0), claim(1, trace.Unchanged)}, false},
		"the queue is empty":    {[]trace.Event{claim(1, trace.Unchanged), claim(2, trace.Unchanged)}, false},
		"each gets a row":       {[]trace.Event{claim(1, 0), claim(2, 0)}, false},
	} {
		f := &Facts{Trace: &trace.Trace{Events: c.events}, Profile: &Profile{}}
		if got := f.contendsForLock(); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
