package facts_test

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

// throttledProgram logs a line only if it gets the key log. A worker that is refused that key counts all the same.
const throttledProgram = `checks: count
-- alone
0.001 w1 SET log 1 NX EX 60 -> OK   app.py:3
0.003 w1 RPUSH lines started -> 1   app.py:4
0.004 w1 INCR count -> 1            app.py:5
-- together
0.001 w1 SET log 1 NX EX 60 -> OK   app.py:3
0.001 w2 SET log 1 NX EX 60 -> nil  app.py:3
0.003 w1 RPUSH lines started -> 1   app.py:4
0.004 w1 INCR count -> 1            app.py:5
0.005 w2 INCR count -> 2            app.py:5
`

// sendSecondFirst makes the second request of a run leave its worker before the first, although it arrives later.
// A text case cannot express that.
func sendSecondFirst(t *trace.Trace) {
	t.Events[0], t.Events[1] = t.Events[1], t.Events[0]
	t.Events[0].At = t.Events[1].At - time.Microsecond
	for i := range t.Accesses {
		if a := &t.Accesses[i]; a.Event == 0 || a.Event == 1 {
			a.Event = 1 - a.Event
		}
	}
}

func TestARefusalCountsWhoeverHasSentFirst(t *testing.T) {
	for _, isOvertaken := range []bool{false, true} {
		program, err := textcase.ReadProgram(throttledProgram)
		if err != nil {
			t.Fatal(err)
		}
		if isOvertaken {
			sendSecondFirst(program.Runs[1].Trace)
		}
		profile, _ := program.Learn()
		if lock := profile.Locks["log"]; !lock.Incidental {
			t.Errorf("overtaken: %t: the key is not known to be a throttle: %+v", isOvertaken, lock)
		}
	}
}
