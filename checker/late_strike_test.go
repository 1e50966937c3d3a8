package checker

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/history"
)

// armedStrike delays the next request of c1 by 6 s. It is armed at 3, and the final phase begins at 4.
func armedStrike() []history.Event {
	start := hit(3, 1, history.Start, "strike", "c1->n1")
	start.Nemesis.Deed, start.Nemesis.What = "delay-request", "the request of command 1 from c1 to n1 comes 6s late"
	return []history.Event{start, hit(4, 1, history.Stop, "strike", "c1->n1"), final(4)}
}

func TestCommandsBehindAStrikeAfterTheHealing(t *testing.T) {
	refused := join(invoke(40, "c1", history.Acquire, 2), fail(41, "c1", history.Acquire, 2))
	cleanup := join(gone(46, "n1", "c1", "EVALSHA"), gone(46.1, "n1", "c1", "EVALSHA"),
		gone(46.2, "n1", "c1", "EVALSHA"))
	early := join(invoke(3.1, "c1", history.Acquire, 1), gone(9.1, "n1", "c1", "GET"),
		fail(9.2, "c1", history.Acquire, 1))
	try(t, checks.Load, []trial{
		{name: "it has delayed them", want: Pass, history: basicHistory(join(armedStrike(), refused, cleanup)...)},
		{name: "it has met an earlier command", want: Violation, kind: AfterRelease, ops: []int{8, 9, 10},
			history: basicHistory(join(armedStrike()[0], early[0], armedStrike()[1:], early[1:], refused, cleanup)...)},
	})
}

func TestWaitBehindAStrikeAfterTheHealing(t *testing.T) {
	waits := func(until float64) *history.History {
		return basicHistory(join(armedStrike(), invoke(20, "c1", history.Acquire, 1),
			server(26, "n1", "c1", "GET", "", 0), ok(until, "c1", history.Acquire, 1))...)
	}
	for until, want := range map[float64]Verdict{26.1: Pass, 40: Violation} {
		if got := liveness(gathered(waits(until))); got.Verdict != want {
			t.Errorf("with a grant at %v: got %+v, want %s", until, got, want)
		}
	}
}
