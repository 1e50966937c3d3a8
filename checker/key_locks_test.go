package checker

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
)

func TestAKeyBelongsToTheLocksThatNeedIt(t *testing.T) {
	var events []history.Event
	acquire := func(lock string, keys ...string) {
		at := float64(len(events))
		call, answer := invoke(at, "c1", history.Acquire, int(at)+1), ok(at+0.5, "c1", history.Acquire, int(at)+1)
		call.Op.Lock, answer.Op.Lock = lock, lock
		events = append(events, call)
		for _, key := range keys {
			events = append(events, keyed(server(at, "n1", "c1", "EVAL", "", 10), key))
		}
		events = append(events, answer)
	}
	acquire("orders", "3f2a", "all", "waits:1")
	acquire("stock", "77c0", "all", "3f2a", "lock:orders") // the first lock is renewed meanwhile
	acquire("orders", "3f2a", "all")
	acquire("stock", "77c0", "all")
	f := facts.Gather(basicHistory(events...))
	for key, want := range map[string][2]bool{
		"3f2a": {true, false}, "77c0": {false, true}, "all": {true, true},
		"waits:1": {true, false}, "lock:orders": {true, false},
	} {
		if got := [2]bool{f.IsOf(key, "orders"), f.IsOf(key, "stock")}; got != want {
			t.Errorf("%s belongs to the two locks: %v, want %v", key, got, want)
		}
	}
}
