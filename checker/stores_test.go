package checker

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/core/history"
)

// inStore is a simulated run of a lock that renews. On etcd, 6.1 s of its lease are guaranteed without a key.
func inStore(topology string, events ...any) *history.History {
	return with(insim(basicHistory(join(events...)...)), func(h *history.Header) {
		h.Topology, h.Abilities = topology, []string{"renews", "lost"}
		if topology == "etcd" {
			h.Drift = 0.39
		}
	})
}

func entry(t float64, change, key, client, session string) history.Event {
	return history.Event{T: ns(t), Entry: &history.Entry{Change: change, Key: key, Client: client, Session: session}}
}

// joins is the start of an acquire that adds a key under the client's session.
func joins(t float64, client string, acq int) []history.Event {
	return join(invoke(t, client, history.Acquire, acq), entry(t+0.01, history.EntryPut, "q/"+client, client, client))
}

func ends(t float64, change, client string) history.Event {
	return entry(t, change, "q/"+client, "", client)
}

func eventsWhere(h *history.History, match func(*history.Op) bool) (indices []int) {
	for i, e := range h.Events {
		if e.Op != nil && match(e.Op) {
			indices = append(indices, i)
		}
	}
	return indices
}

// twoHolders expects a violation of mutual exclusion between the two grants of a history.
func twoHolders(name, kind string, h *history.History) trial {
	grants := eventsWhere(h, func(op *history.Op) bool { return op.Type == history.OK })
	return trial{name: name, history: h, want: Violation, kind: kind, ops: grants}
}

func TestALiveSessionGuaranteesItsLease(t *testing.T) {
	holds := join(joins(0, "c1", 1), ok(0.1, "c1", history.Acquire, 1))
	rival := join(joins(20, "c2", 2), ok(20.1, "c2", history.Acquire, 2), note(21, "c1", history.Worked, 1))
	inRow := join(invoke(0, "c1", history.Acquire, 1), entry(0.01, history.EntryPut, "locks(a)", "c1", ""),
		ok(0.1, "c1", history.Acquire, 1))
	twoKeys := slices.Insert(slices.Clone(holds), 2, entry(0.02, history.EntryPut, "clients/c1", "c1", "c1"))
	stranger := slices.Insert(slices.Clone(holds), 2, entry(0.02, history.EntryPut, "lock", "", ""))
	early := join(ends(4, history.EntryExpired, "c1"), joins(5, "c2", 2), ok(5.1, "c2", history.Acquire, 2),
		note(6, "c1", history.Worked, 1))
	try(t, checks.Exclusion, []trial{
		twoHolders("the key is there", Broken, inStore("etcd", holds, rival)),
		twoHolders("the session has expired", Overrun,
			inStore("etcd", holds, ends(15, history.EntryExpired, "c1"), rival)),
		twoHolders("changes may be missing", Overrun,
			inStore("etcd", holds, entry(9, history.EntryUnknown, "", "", ""), rival)),
		twoHolders("either of two keys may be the lock", Overrun, inStore("etcd", twoKeys, rival)),
		twoHolders("a key of an unknown client may be the lock", Overrun, inStore("etcd", stranger, rival)),
		twoHolders("a row outlives its lease", Overrun, inStore("postgres", inRow, rival)),
		twoHolders("the session ends early by itself", Broken, inStore("etcd", holds, early)),
		{
			name: "the session ends early behind a cut", want: Violation, kind: Overrun, ops: []int{2, 7}, fault: "cut",
			history: inStore("etcd", holds, hit(1, 1, history.Start, "cut", "c1->n1"), early),
		},
	})
}

func TestLeaseOnOtherStores(t *testing.T) {
	const acquire, release = history.Acquire, history.Release
	waits := join(joins(0, "c1", 1), ok(0.1, "c1", acquire, 1), joins(1, "c2", 2))
	leaves := func(t float64) []history.Event {
		return join(invoke(t, "c1", release, 1), ends(t+0.01, history.EntryDeleted, "c1"), ok(t+0.02, "c1", release, 1))
	}
	expires, enters := ends(12, history.EntryExpired, "c2"), ok(30, "c2", acquire, 2)
	rejoins := entry(20, history.EntryPut, "q/new", "c2", "new")
	try(t, checks.Lease, []trial{
		{name: "a waiter's turn comes", want: Pass, history: inStore("etcd", waits, leaves(29), enters)},
		{
			name: "a waiter's key has ended behind the holder's", want: Violation, kind: EndedInQueue, ops: []int{5, 9},
			history: inStore("etcd", waits, expires, leaves(29), enters, note(30, "c2", history.Lost, 2)),
		},
		{
			name: "its turn had come, and the answer was slow", want: Pass,
			history: inStore("etcd", waits, leaves(5), expires, enters),
		},
		{
			name: "it has queued again", want: Pass,
			history: inStore("etcd", waits, expires, rejoins, leaves(29), enters),
		},
		{
			name: "its lease is reported to be over", want: Pass,
			history: inStore("etcd", waits, expires, leaves(29), until(ok(30, "c2", acquire, 2), 11)),
		},
		{
			name: "a semaphore has room beside the holder", want: Pass,
			history: with(inStore("etcd", waits, expires, leaves(29), enters), permits(2)),
		},
		{
			name: "a holder's key is deleted", want: Violation, kind: Deleted, ops: []int{2, 5},
			history: inStore("etcd", waits, ends(3, history.EntryDeleted, "c1"), note(4, "c1", history.Worked, 1)),
		},
		{
			name: "ZooKeeper reports no keys", want: Unknown, skipped: true,
			history: inStore("zookeeper", grant(1, "c1", 1)),
		},
	})
}

func TestRefusedReleaseOnOtherStores(t *testing.T) {
	const acquire, release = history.Acquire, history.Release
	row := func(t float64, change, client string) history.Event { return entry(t, change, "locks(a)", client, "") }
	holds := join(invoke(0, "c1", acquire, 1), row(0.01, history.EntryPut, "c1"), ok(0.1, "c1", acquire, 1))
	refused := func(t float64, during ...history.Event) []history.Event {
		return join(invoke(t, "c1", release, 1), during, code(fail(t+0.1, "c1", release, 1), notHeld))
	}
	waits := join(invoke(2, "c2", acquire, 2), fail(28, "c2", acquire, 2))
	renews, end := row(1.05, history.EntryPut, "c1"), final(30)
	wrong := func(name, kind string, h *history.History) trial {
		call := eventsWhere(h, func(op *history.Op) bool { return op.F == release })
		return trial{name: name, history: h, want: Violation, kind: kind, ops: call}
	}
	excused := func(name string, events ...any) trial {
		return trial{name: name, history: inStore("postgres", events...), want: Unknown, skipped: true}
	}
	try(t, checks.Answers, []trial{
		wrong("the row stays", NoButHeld, inStore("postgres", holds, refused(1), end)),
		wrong("a renewal lands, and a rival waits", NoButHeld, inStore("postgres", holds, refused(1, renews), waits)),
		wrong("the release may have freed the row", EarlyNo, inStore("postgres", holds, refused(1, renews), end)),
		wrong("the release deletes the row", EarlyNo,
			inStore("postgres", holds, refused(1, row(1.05, history.EntryDeleted, "c1")), end)),
		wrong("a renewed lease", NoButHeld,
			inStore("postgres", holds, row(19, history.EntryPut, "c1"), refused(20), end)),
		wrong("a rival waits on ZooKeeper", NoButHeld, inStore("zookeeper", grant(0.1, "c1", 1), refused(1), waits)),
		wrong("a rival gets it on ZooKeeper", EarlyNo,
			inStore("zookeeper", grant(0.1, "c1", 1), refused(1), grant(2, "c2", 2), end)),
		excused("the lease is over", holds, refused(20), end),
		excused("another client has taken the row", holds, row(0.5, history.EntryPut, "c2"), refused(1), end),
		excused("the holder was notified", holds, note(0.5, "c1", history.Lost, 1), refused(1), end),
		excused("a reply may have been lost", holds, hit(0.5, 1, history.Start, "cut", "n1->c1"), refused(1), end),
	})
}
