package checker

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/history"
)

func TestFencing(t *testing.T) {
	const acquire = history.Acquire
	fenced := func(h *history.Header) { h.Abilities = []string{"fence"} }
	nesting := func(h *history.Header) { fenced(h); reentrant(h) }
	reading := func(h *history.Header) { fenced(h); readersAndWriters(h) }
	guarded := func(h *history.Header) { h.Abilities, h.Resource = []string{"fence"}, "guarded" }
	granted := func(t float64, who string, acq int, n uint64) []history.Event {
		g := grant(t, who, acq)
		return []history.Event{g[0], fence(g[1], n)}
	}
	both := join(granted(1, "c1", 1, 33), granted(12, "c2", 2, 34)) // events 0 to 3

	try(t, checks.Fencing, []trial{
		{name: "tokens grow", want: Pass, history: with(basicHistory(both...), fenced)},
		{name: "tokens go backwards", want: Violation, kind: FenceNotMonotonic, ops: []int{1, 3},
			history: with(basicHistory(join(granted(1, "c1", 1, 100), granted(12, "c2", 2, 6))...), fenced)},
		{name: "the maximum counts, not the last", want: Violation, kind: FenceNotMonotonic, ops: []int{3, 5},
			history: with(basicHistory(join(granted(1, "c1", 1, 9), granted(2, "c2", 2, 12), granted(3, "c3", 3, 11))...), fenced)},
		{name: "measured by the newest, not by the last", want: Violation, kind: FenceNotMonotonic, ops: []int{1, 3}, count: 2,
			history: with(basicHistory(join(granted(1, "c1", 1, 12), granted(2, "c2", 2, 3), granted(3, "c3", 3, 9))...), fenced)},
		{name: "slow reply of an older token is lawful", want: Pass, history: with(basicHistory(
			invoke(0, "c1", acquire, 1), invoke(1, "c2", acquire, 2), fence(ok(2, "c2", acquire, 2), 2), fence(ok(3, "c1", acquire, 1), 1)), fenced)},
		{name: "the same token twice", want: Violation, kind: FenceRepeated, ops: []int{1, 3}, count: 1,
			history: with(basicHistory(join(granted(1, "c1", 1, 7), granted(12, "c2", 2, 7))...), fenced)},
		{name: "the counter was lost before the reply", want: Violation, kind: FenceRepeated, ops: []int{3, 5}, fault: "flush",
			history: with(basicHistory(join(invoke(0.9, "c1", acquire, 1), hit(0.95, 1, history.Start, "flush", "n1"), hit(0.95, 1, history.Stop, "flush", "n1"),
				fence(ok(1, "c1", acquire, 1), 7), granted(2, "c2", 2, 7))...), fenced)},
		{name: "a nested grant has its own thread's token", want: Pass,
			history: with(basicHistory(join(granted(1, "c1", 1, 7), granted(2, "c1", 2, 7))...), nesting)},
		{name: "a nested grant of a lock that is not re-entrant", want: Violation, kind: FenceRepeated, ops: []int{1, 3},
			history: with(basicHistory(join(granted(1, "c1", 1, 7), granted(2, "c1", 2, 7))...), fenced)},
		{name: "a nested grant of another thread", want: Violation, kind: FenceRepeated, ops: []int{1, 3},
			history: with(basicHistory(join(granted(1, "c1", 1, 7), ofThread(1, granted(2, "c1/7", 2, 7)))...), nesting)},
		{name: "the same thread's token, anew", want: Violation, kind: FenceRepeated, ops: []int{1, 5},
			history: with(basicHistory(join(granted(1, "c1", 1, 7), invoke(1.5, "c1", history.Release, 1), ok(1.6, "c1", history.Release, 1), granted(2, "c1", 2, 7))...), nesting)},
		{name: "anew, after a release that may have done nothing", want: Pass,
			history: with(basicHistory(join(granted(1, "c1", 1, 7), invoke(1.5, "c1", history.Release, 1), info(1.6, "c1", history.Release, 1), granted(2, "c1/7", 2, 7))...), nesting)},
		{name: "the outer hold is released first", want: Pass,
			history: with(basicHistory(join(granted(1, "c1", 1, 7), granted(2, "c1", 2, 7), invoke(3, "c1", history.Release, 1), ok(3.1, "c1", history.Release, 1), granted(4, "c1", 3, 7))...), nesting)},
		{name: "readers share a token", want: Pass, history: with(basicHistory(forReading(join(granted(1, "c1", 1, 7), granted(2, "c2", 2, 7)))...), reading)},
		{name: "readers share a token in a row", want: Pass, history: with(basicHistory(join(forReading(join(granted(1, "c1", 1, 7), granted(3, "c2", 2, 7))),
			invoke(5, "c1", history.Release, 1), ok(5.1, "c1", history.Release, 1), forReading(granted(7, "c3", 3, 7)))...), reading)},
		{name: "a row of readers with a gap", want: Violation, kind: FenceRepeated, ops: []int{1, 5}, history: with(basicHistory(join(forReading(granted(1, "c1", 1, 7)),
			invoke(5, "c1", history.Release, 1), ok(5.1, "c1", history.Release, 1), forReading(granted(7, "c3", 3, 7)))...), reading)},
		{name: "a reader that heard late of its grant", want: Pass, history: with(basicHistory(join(forReading(join(invoke(0.5, "c2", acquire, 2), granted(1, "c1", 1, 7))),
			invoke(2, "c1", history.Release, 1), ok(2.1, "c1", history.Release, 1), forReading([]history.Event{fence(ok(3, "c2", acquire, 2), 7)}))...), reading)},
		{name: "a reader and a writer share a token", want: Violation, kind: FenceRepeated, ops: []int{1, 3},
			history: with(basicHistory(join(forReading(granted(1, "c1", 1, 7)), granted(2, "c2", 2, 7))...), reading)},
		{name: "0 is a token: first, and not after 5", want: Violation, kind: FenceNotMonotonic, ops: []int{3, 5},
			history: with(basicHistory(join(granted(1, "c1", 1, 0), granted(12, "c2", 2, 5), granted(23, "c3", 3, 0))...), fenced)},
		{name: "the same token at once", want: Violation, kind: FenceRepeated, ops: []int{2, 3}, history: with(basicHistory(
			invoke(0, "c1", acquire, 1), invoke(1, "c2", acquire, 2), fence(ok(2, "c2", acquire, 2), 2), fence(ok(3, "c1", acquire, 1), 2)), fenced)},
		{name: "guard refuses the stale write", want: Pass, history: with(basicHistory(join(both,
			token(arrive(13, "c2", 2, 0, 0, true), 34), token(arrive(16, "c1", 1, 0, 1, false), 33))...), guarded)},
		{name: "guard lets the stale write through", want: Violation, kind: StaleWrite, ops: []int{4, 5},
			history: with(basicHistory(join(both, token(arrive(13, "c2", 2, 0, 0, true), 34), token(arrive(16, "c1", 1, 0, 1, true), 33))...), guarded)},
		{name: "guard refuses the newest", want: Violation, kind: NewestRefused, ops: []int{5},
			history: with(basicHistory(join(both, token(arrive(13, "c1", 1, 0, 0, true), 33), token(arrive(16, "c2", 2, 0, 1, false), 34))...), guarded)},
		{name: "a refusal after a newer token was only seen", want: Pass, history: with(basicHistory(join(both,
			token(history.Event{T: ns(13), Resource: &history.Resource{Client: "c2", Acq: 2, F: history.Read}}, 34),
			token(arrive(16, "c1", 1, 0, 0, false), 33))...), guarded)},
		{name: "guard takes an older token than one it saw on a read", want: Violation, kind: StaleWrite, ops: []int{4, 5},
			history: with(basicHistory(join(both,
				token(history.Event{T: ns(13), Resource: &history.Resource{Client: "c2", Acq: 2, F: history.Read, Applied: true}}, 34),
				token(arrive(16, "c1", 1, 0, 0, true), 33))...), guarded)},
		{name: "stale write on a plain resource is no matter of the fence", want: Pass, history: with(basicHistory(join(both,
			token(arrive(13, "c2", 2, 0, 0, true), 34), token(arrive(16, "c1", 1, 0, 1, true), 33))...), fenced)},
		{name: "a write without a token gets past the guard", want: Violation, kind: UnfencedWrite, ops: []int{4},
			history: with(basicHistory(join(both, arrive(13, "c2", 2, 0, 0, true))...), guarded)},
		{name: "a refused write without a token", want: Pass, history: with(basicHistory(join(both, arrive(13, "c2", 2, 0, 0, false))...), guarded)},
		{name: "a grant without the token that the lock declares", want: Violation, kind: FenceMissing, ops: []int{3},
			history: with(basicHistory(join(granted(1, "c1", 1, 33), grant(12, "c2", 2))...), fenced)},
		{name: "a token that the lock does not declare", want: Violation, kind: FenceUndeclared, ops: []int{1},
			history: basicHistory(both...)},
		{name: "a lock without fences before a guard", want: Unknown, skipped: true,
			history: with(basicHistory(join(grant(1, "c1", 1), arrive(2, "c1", 1, 0, 0, true))...), func(h *history.Header) { h.Resource = "guarded" })},
		{name: "a lock without fences", want: Unknown, skipped: true, history: basicHistory(grant(1, "c1", 1)...)},
		{name: "no token was handed out", want: Unknown, history: with(basicHistory(invoke(1, "c1", acquire, 1)), fenced)},
	})
}

// After a reset, the tokens 1 and 2 are both repeated and backward, and the token 3 is only repeated.
func TestAGrantWithABadTokenCountsOnce(t *testing.T) {
	var events []history.Event
	for i, token := range []uint64{1, 2, 3, 1, 2, 3, 4} {
		at := float64(20 * (i + 1))
		events = append(events, invoke(at, "c1", history.Acquire, i+1),
			fence(ok(at+1, "c1", history.Acquire, i+1), token))
	}
	h := with(basicHistory(events...), func(h *history.Header) { h.Abilities = []string{"fence"} })
	r, grants := fencing(gathered(h)), 0
	for _, v := range r.Violations {
		grants += v.Damage
	}
	if len(r.Violations) != 5 || grants != 3 {
		t.Errorf("%d violations count %d grants, want 5 and 3", len(r.Violations), grants)
	}
}
