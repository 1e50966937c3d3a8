package simulator

import "testing"

// On a busy machine, a run may end between a poll and its dump. The newest bubble is then an abandoned one.
func TestAnAbandonedRunIsNotTakenForALaterOne(t *testing.T) {
	const dump = "goroutine 7 [sync.Mutex.Lock, synctest bubble 1]:\n" +
		"sync.(*Mutex).Lock(...)\n\t/go/src/sync/mutex.go:46\n" +
		"example.com/lock.(*Lock).Acquire()\n\t/src/lock/lock.go:10 +0x1"
	for _, c := range []struct{ before, after, wantStall bool }{
		{true, true, true}, {true, false, false}, {false, true, false}, {false, false, false},
	} {
		v := &watchdog{count: stallPolls - 1}
		v.isInBubble.Store(c.before)
		r := v.stopped(func() string {
			v.isInBubble.Store(c.after)
			return dump
		})
		if (r != nil) != c.wantStall {
			t.Errorf("%+v: got %+v", c, r)
		}
	}
}
