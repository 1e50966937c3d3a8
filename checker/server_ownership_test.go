package checker

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/history"
)

func TestOwnership(t *testing.T) {
	worked := note(9, "c1", history.Worked, 1)
	handedOver := func(release string) []history.Event {
		return join(taken(1, "c1", 1, "c1#1"), invoke(2, "c2", history.Acquire, 2),
			invoke(3, "c1", history.Release, 1), server(3.1, "n1", "c1", "EVALSHA", "c1#2", 10), ok(3.2, "c1", history.Release, 1),
			server(3.3, "n1", "c2", "EVALSHA", "c1#2", 9.8), ok(3.4, "c2", history.Acquire, 2),
			invoke(5, "c2", history.Release, 2), gone(5.1, "n1", "c2", release), ok(5.2, "c2", history.Release, 2))
	}
	try(t, checks.Ownership, []trial{
		{name: "a renewal that changes its own token", want: Pass,
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), server(4, "n1", "c1", "EVALSHA", "c1#2", 10), given(6, "c1", 1))...)},
		{name: "an old request that changes its own token", want: Violation, kind: StaleRelease, ops: []int{4, 5},
			history: basicHistory(join(server(0, "n1", "c1", "SET", "c1#1", 10), gone(0.5, "n1", "c1", "DEL"), invoke(0.6, "c1", history.Acquire, 1), server(0.7, "n1", "c1", "SET", "c1#2", 10),
				ok(0.8, "c1", history.Acquire, 1), server(4, "n1", "c1", "SET", "c1#1", 10), note(5, "c1", history.Worked, 1))...)},
		{name: "acquire, renew, release", want: Pass, history: basicHistory(join(taken(1, "c1", 1, "c1#1"), server(4, "n1", "c1", "EVALSHA", "c1#1", 10), given(5, "c1", 1), taken(6, "c2", 2, "c2#1"))...)},
		{name: "a late release is refused", want: Pass, history: basicHistory(join(taken(1, "c1", 1, "c1#1"), gone(10.951, "n1", "", history.Expired), taken(12, "c2", 2, "c2#1"),
			invoke(13, "c1", history.Release, 1), server(13.1, "n1", "c1", "EVALSHA", "c2#1", 8.85), fail(13.2, "c1", history.Release, 1))...)},
		{name: "NOSCRIPT, then EVAL", want: Pass, history: basicHistory(join(taken(1, "c1", 1, "c1#1"), replied(server(2, "n1", "c2", "EVALSHA", "c1#1", 8.95), "NOSCRIPT No matching script"), server(2.1, "n1", "c2", "EVAL", "c1#1", 8.85), given(3, "c1", 1))...)},
		{name: "a late release deletes another's", want: Violation, kind: ForeignDelete, ops: []int{6, 8},
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), gone(10.951, "n1", "", history.Expired), taken(12, "c2", 2, "c2#1"),
				invoke(13, "c1", history.Release, 1), gone(13.1, "n1", "c1", "DEL"), ok(13.2, "c1", history.Release, 1))...)},
		{name: "an extend writes over another's", want: Violation, kind: ForeignOverwrite, ops: []int{6, 7},
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), gone(10.951, "n1", "", history.Expired), taken(12, "c2", 2, "c2#1"), server(13.1, "n1", "c1", "SET", "c1#1", 10), note(14, "c2", history.Worked, 2))...)},
		{name: "an extend lengthens another's", want: Violation, kind: ForeignExtend, ops: []int{6, 7},
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), gone(10.951, "n1", "", history.Expired), taken(12, "c2", 2, "c2#1"), server(13.1, "n1", "c1", "PEXPIRE", "c2#1", 10), note(14, "c2", history.Worked, 2))...)},
		{name: "a counter outlasts its release", want: Pass, history: basicHistory(join(taken(1, "c1", 1, "c1#1"),
			invoke(3, "c1", history.Release, 1), server(3.1, "n1", "c1", "SET", "c1#1", 10), ok(3.2, "c1", history.Release, 1), taken(6, "c2", 2, "c1#1"))...)},
		{name: "a clock that jumped back lengthens nobody's key", want: Pass, history: basicHistory(join(taken(1, "c1", 1, "c1#1"), skewed(server(4, "n1", "c2", "SET", "c1#1", 12.95), -6), worked)...)},
		{name: "an expiry that no event shows", want: Pass, history: basicHistory(join(taken(1, "c1", 1, "c1#1"), taken(12, "c2", 2, "c2#1"))...)},
		{name: "an old release deletes the client's newer hold", want: Violation, kind: StaleRelease, ops: []int{8, 9},
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), given(5, "c1", 1), taken(6, "c1", 2, "c1#1"), gone(6.5, "n1", "c1", "EVALSHA"), note(7, "c1", history.Worked, 2))...)},
		{name: "another thread's release deletes the hold", want: Violation, kind: StaleRelease, ops: []int{6, 7, 8},
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), gone(10.951, "n1", "", history.Expired), ofThread(1, taken(12, "c1/7", 2, "c1#1")), invoke(13, "c1", history.Release, 1), gone(13.1, "n1", "c1", "EVALSHA"), ok(13.2, "c1", history.Release, 1))...)},
		{name: "the other thread's call is over", want: Violation, kind: StaleRelease, ops: []int{6, 9},
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), gone(10.951, "n1", "", history.Expired), ofThread(1, taken(12, "c1/7", 2, "c1#1")), invoke(13, "c1", history.Release, 1), fail(13.2, "c1", history.Release, 1), gone(13.3, "n1", "c1", "EVALSHA"), note(14, "c1/7", history.Worked, 2))...)},
		{name: "an old release deletes what an old hold left on another node", want: Pass,
			history: basicHistory(join(invoke(0, "c1", history.Acquire, 1), server(0.4, "n1", "c1", "SET", "c1#1", 10), server(0.5, "n2", "c1", "SET", "c1#1", 10), ok(1, "c1", history.Acquire, 1), given(5, "c1", 1),
				taken(6, "c1", 2, "c1#1"), gone(6.5, "n2", "c1", "EVALSHA"), note(7, "c1", history.Worked, 2))...)},
		{name: "a token that two clients write", want: Violation, kind: SharedToken, ops: []int{7},
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), given(5, "c1", 1), taken(7, "c2", 2, "c1#1"), given(8, "c2", 2))...)},
		{name: "one value on a key of each client is no token", want: Unknown,
			history: basicHistory(invoke(0, "c1", history.Acquire, 1), keyed(server(1, "n1", "c1", "SET", "c1#1", 10), "lock:a:alive:1"), keyed(server(2, "n1", "c2", "SET", "c1#1", 10), "lock:a:alive:2"))},
		{name: "a reader renews another's key, whose value is the same for all", want: Violation, kind: ForeignExtend,
			ops: []int{6}, history: with(basicHistory(
				invoke(0, "c1", history.Acquire, 1), keyed(server(0.5, "n1", "c1", "EVALSHA", "c1#1", 10), "lock:a:1"),
				ok(1, "c1", history.Acquire, 1), invoke(2, "c2", history.Acquire, 2),
				keyed(server(2.5, "n1", "c2", "EVALSHA", "c1#1", 10), "lock:a:2"), ok(3, "c2", history.Acquire, 2),
				keyed(server(5, "n1", "c2", "EVALSHA", "c1#1", 10), "lock:a:1"),
			), func(h *history.Header) { h.Kind = history.KindRW })},
		{name: "a script deletes another's key that has the shared token", want: Violation, kind: SharedToken, ops: []int{4},
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), gone(10.951, "n1", "", history.Expired), server(12, "n1", "c2", "SET", "c1#1", 10), gone(13, "n1", "c1", "EVALSHA"))...)},
		{name: "a plain DEL compares no token, shared or not", want: Violation, kind: ForeignDelete, ops: []int{5},
			history: basicHistory(join(taken(1, "c1", 1, "c1#1"), gone(10.951, "n1", "", history.Expired), server(12, "n1", "c2", "SET", "c1#1", 10), gone(13, "n1", "c1", "DEL"))...)},
		{name: "a release hands the lock to a waiter", want: Unknown, skipped: true, history: basicHistory(handedOver("EVALSHA")...)},
		{name: "a grant without a key, and a plain DEL, is no hand-over", want: Violation, kind: ForeignDelete, ops: []int{10}, history: basicHistory(handedOver("DEL")...)},
		{name: "an acquire takes over a lease that ended before its key", want: Pass,
			history: basicHistory(join(invoke(0, "c1", history.Acquire, 1), server(0.5, "n1", "c1", "EVAL", "c1#1", 30), ok(1, "c1", history.Acquire, 1),
				invoke(11, "c2", history.Acquire, 2), server(11.5, "n1", "c2", "EVAL", "c2#1", 30), ok(12, "c2", history.Acquire, 2))...)},
		{name: "a set that is renewed names nobody", want: Unknown, history: basicHistory(server(1, "n1", "c1", "EVAL", "", 10), server(4, "n1", "c1", "EVAL", "", 10))},
		{name: "a queue names several", want: Unknown, history: basicHistory(server(1, "n1", "c1", "ZADD", "c1#1", 10), server(2, "n1", "c2", "ZADD", "c1#1,c2#1", 10))},
		{name: "what was written while a real node came back was not seen", want: Pass, history: with(basicHistory(join(taken(1, "c1", 1, "c1#1"), hit(2, 1, history.Start, "kill", "n1"), hit(3, 1, history.Stop, "kill", "n1"),
			server(3.2, "n1", "c1", "EVALSHA", "c2#1", 9.8), gone(4, "n1", "c2", "EVALSHA"), taken(5, "c1", 3, "c1#2"))...), func(h *history.Header) { h.World = "process" })},
		{name: "the key expired under another's script", want: Pass, history: basicHistory(join(taken(1, "c1", 1, "c1#1"), gone(10.9, "n1", "c2", "EVALSHA"), gone(10.951, "n1", "", history.Expired), note(12, "c1", history.Worked, 1))...)},
		{name: "several holders at once", want: Unknown, skipped: true, history: with(basicHistory(taken(1, "c1", 1, "c1#1")...), permits(2))},
		{name: "no trace", want: Unknown, skipped: true, history: basicHistory(grant(1, "c1", 1)...)},
	})
}

// skewed moves a node's clock by seconds.
func skewed(e history.Event, by float64) history.Event {
	e.Server.Clock += int64(by * 1e9)
	return e
}

// ofThread moves a client's ops to another of its threads.
func ofThread(n int, events []history.Event) []history.Event {
	for _, e := range events {
		if e.Op != nil {
			e.Op.Thread = n
		}
	}
	return events
}

// Two locks whose trace seems to show a client that removes the token of its own hold.
func TestWhatIsNoTokenOfAHold(t *testing.T) {
	secondThread := func(e history.Event) history.Event {
		e.Op.Process, e.Op.Thread = 7, 1
		return e
	}
	count := func(t float64) history.Event { // The trace takes the value 1 for a token.
		return keyed(server(t, "n1", "c1", "EVAL", "c1#2", 10), "count:a")
	}
	try(t, checks.Ownership, []trial{
		{name: "a hold count of 1", want: Pass, history: with(basicHistory(
			invoke(1, "c1", history.Acquire, 1), server(1.1, "n1", "c1", "EVAL", "c1#1", 10), count(1.1),
			ok(1.2, "c1", history.Acquire, 1),
			invoke(2, "c1", history.Acquire, 2), server(2.1, "n1", "c1", "EVAL", "c1#1", 10), valued(count(2.1), "2"),
			ok(2.2, "c1", history.Acquire, 2), final(3)), reentrant)},
		{name: "the token beside which a request failed", want: Pass, history: basicHistory(join(
			taken(1, "c1", 1, "c1#1"), secondThread(invoke(2, "c1", history.Acquire, 2)),
			replied(server(2.1, "n1", "c1", "EVAL", "c1#1", 8.95), "ERR no"), secondThread(ok(2.2, "c1", history.Acquire, 2)),
			given(3, "c1", 1), final(4))...)},
	})
}

// Thread 0 believes with one vote of three. Thread 1 has the other two, and gives them back.
func TestATokenOfAnotherThreadOfAQuorumLock(t *testing.T) {
	withToken := func(second string) *history.History {
		return three(join(
			invoke(0, "c1", history.Acquire, 1), ofThread(1, []history.Event{invoke(0.05, "c1/7", history.Acquire, 2)}),
			server(0.1, "n1", "c1", "SET", "c1#1", 10), server(0.2, "n2", "c1", "SET", second, 10),
			server(0.3, "n3", "c1", "SET", second, 10), ok(0.4, "c1", history.Acquire, 1),
			gone(0.5, "n2", "c1", "EVAL"), gone(0.6, "n3", "c1", "EVAL"),
			ofThread(1, []history.Event{fail(0.7, "c1/7", history.Acquire, 2)}), note(2, "c1", history.Worked, 1))...)
	}
	try(t, checks.Ownership, []trial{
		{name: "each has its own token", want: Pass, history: withToken("c1#2")},
		{name: "both have one", want: Violation, kind: StaleRelease, ops: []int{1, 5, 6}, history: withToken("c1#1")},
	})
	try(t, checks.Lease, []trial{
		{name: "each has its own token", want: Unknown, history: withToken("c1#2")},
		{name: "both have one", want: Violation, kind: Deleted, ops: []int{5, 7}, history: withToken("c1#1")},
	})
}
