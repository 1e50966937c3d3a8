package facts_test

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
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

// lockedProgram counts only if it gets the key lock.
const lockedProgram = `checks: count
-- alone
0.001 w1 SET lock t1 NX EX 60 -> OK   app.py:3
0.003 w1 INCR count -> 1              app.py:4
0.004 w1 DEL lock -> 1                app.py:5
-- together
0.001 w1 SET lock t1 NX EX 60 -> OK   app.py:3
0.001 w2 SET lock t2 NX EX 60 -> nil  app.py:3
0.003 w1 INCR count -> 1              app.py:4
0.004 w1 DEL lock -> 1                app.py:5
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

// learnLock returns what a program shows about a key. If isOvertaken is set, its refused request has been sent first.
func learnLock(t *testing.T, text, key string, isOvertaken bool) facts.Lock {
	t.Helper()
	program, err := textcase.ReadProgram(text)
	if err != nil {
		t.Fatal(err)
	}
	if isOvertaken {
		sendSecondFirst(program.Runs[1].Trace)
	}
	profile, _ := program.Learn()
	return profile.Locks[key]
}

func TestARefusalCountsWhoeverHasSentFirst(t *testing.T) {
	for _, isOvertaken := range []bool{false, true} {
		if lock := learnLock(t, throttledProgram, "log", isOvertaken); !lock.Incidental {
			t.Errorf("overtaken: %t: the key is not known to be a throttle: %+v", isOvertaken, lock)
		}
		if lock := learnLock(t, lockedProgram, "lock", isOvertaken); !lock.RefusesSecond {
			t.Errorf("overtaken: %t: the lock is not known to refuse a second worker: %+v", isOvertaken, lock)
		}
	}
}
