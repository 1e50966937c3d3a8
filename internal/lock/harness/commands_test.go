package harness

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/core/history"
)

func TestASlowInjectionAtACommandIsAStallOfItsClient(t *testing.T) {
	var now, takes time.Duration
	found := &stalls{slot: 50 * time.Millisecond}
	w := newCommandWatch(2, func() int64 { return int64(now) }, found)
	w.answered(history.Server{Client: "c2"}) // from a constructor, before the run
	w.observe.Store(new(func(history.Event) {
		if w.turns["c2"].TryLock() {
			t.Error("the client's other replies do not wait")
		}
		now += takes
	}))
	for _, takes = range []time.Duration{time.Millisecond, time.Second} {
		w.answered(history.Server{Client: "c2"})
	}
	want := history.Stall{On: "c2", For: time.Second, Lost: time.Second, Longest: time.Second}
	if len(found.events) != 1 || *found.events[0].Stall != want || found.events[0].T != int64(time.Millisecond) {
		t.Errorf("got %+v", found.events)
	}
}
