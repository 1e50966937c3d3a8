package checker

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/history"
)

func TestTheWorkloadsExtendsAreNoLoad(t *testing.T) {
	extended := func(commands int) *history.History {
		events := taken(1, "c1", 1, "c1#1")
		for i := range 18 {
			at := 1.5 + float64(i)/2
			events = append(events, invoke(at, "c1", history.Extend, 1))
			for range commands {
				events = append(events, server(at+0.01, "n1", "c1", "GET", "c1#1", 10))
			}
			events = append(events, ok(at+0.02, "c1", history.Extend, 1))
		}
		return basicHistory(append(events, note(10.5, "c1", history.Worked, 1))...)
	}
	try(t, checks.Load, []trial{
		{name: "a transaction for each", want: Pass, history: extended(6)},
		{name: "a loop in each", want: Violation, kind: Storm, ops: []int{2, 4, 577}, history: extended(30)},
	})
}

func TestAPauseThatHasEndedDelaysNoRelease(t *testing.T) {
	for pauseEnd, want := range map[float64]bool{5: false, 8: true} {
		h := basicHistory(join(grant(1, "c1", 1), hit(2, 1, history.Start, "pause", "c1"),
			invoke(5, "c1", history.Release, 1), hit(pauseEnd, 1, history.Stop, "pause", "c1"),
			ok(pauseEnd+0.1, "c1", history.Release, 1), grant(7, "c2", 2))...)
		slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.T - b.T) })
		h.Header.Strict = true
		if got := gathered(h).refutedAnswers().Verdict == Violation; got != want {
			t.Errorf("with a pause until %vs, the answer is refuted: %v", pauseEnd, got)
		}
	}
}

func TestAnotherThreadsReleaseIsNoPartOfAnAcquire(t *testing.T) {
	second := func(e history.Event) history.Event {
		e.Op.Thread, e.Op.Process = 1, 9
		return e
	}
	try(t, checks.TTL, []trial{{name: "it leaves no key", want: Pass, history: basicHistory(join(
		taken(1, "c1", 1, "c1#1"), second(invoke(2, "c1", history.Acquire, 2)), invoke(2.1, "c1", history.Release, 1),
		gone(2.2, "n1", "c1", "EVALSHA"), ok(2.3, "c1", history.Release, 1), second(ok(3, "c1", history.Acquire, 2)),
	)...)}})
}

func TestAnotherThreadsAttemptRenewsNoLongKey(t *testing.T) {
	h := insim(basicHistory(invoke(0.9, "c1", history.Acquire, 1), server(1, "n1", "c1", "EVAL", "c1#1", 10.9),
		ok(1.1, "c1", history.Acquire, 1), server(3, "n1", "c1", "EVAL", "c1#1", 8.9),
		note(20, "c1", history.Worked, 1)))
	if a := gathered(h).Acquisitions[0]; a.LeaseEnd > ns(11) {
		t.Errorf("the lease is guaranteed until %d ns, with the renewals %v", a.LeaseEnd, a.Renewals)
	}
}
