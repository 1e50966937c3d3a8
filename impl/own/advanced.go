package own

import (
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/fair"
	"github.com/holdfast-io/holdfast/impl/pubsub"
	"github.com/holdfast-io/holdfast/impl/rwlock"
	"github.com/holdfast-io/holdfast/impl/semaphore"
	"github.com/holdfast-io/holdfast/impl/signal"
	"github.com/holdfast-io/holdfast/impl/transaction"
)

// Advanced returns the locks that are more than a mutex, queue for one, or need more
// than one server.
func Advanced() []impl.Spec {
	return []impl.Spec{
		fairEntry(), rwEntry(), semaphoreEntry(), clientTimeEntry(), waitEntry(), transactionEntry(), signalEntry(), pubsubEntry(),
	}
}

func fairEntry() impl.Spec {
	return impl.Spec{
		Name:      "fair",
		About:     "a queue of waiters by their time of arrival, polled; the first takes SET NX PX",
		New:       fair.New,
		KeyPrefix: "fair:",
		Beside:    []impl.Key{{Name: "fair_queue:", Role: impl.RoleQueue}},
		Fair:      true,
		Waits:     fair.WaitLimit,
		Promises: impl.Promises{
			AtomicCheckAndSet: "yes", Reentrant: "no", RenewsItself: "no",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "yes", GCPauseTolerance: "high",
		},
		Unsafe: UnsafeUntold,
		Weaknesses: append(LeaseWeaknesses(),
			"work longer than the TTL goes on without the lock (slow-work)",
			"a repeated grant waits for its own key to expire (partition-holder)",
			"a waiter that crashes at the head of the queue blocks everybody while others come (fair-queue-crashed-waiter)",
			"the order is that of the waiters' own clocks (no scenario yet)",
		),
	}
}

func rwEntry() impl.Spec {
	return impl.Spec{
		Name:      "rwlock",
		About:     "a count of readers with one TTL, and a key for the writer, who looks for readers last",
		New:       rwlock.New,
		Kind:      impl.KindRW,
		KeyPrefix: "rwlock:",
		Beside:    []impl.Key{{Name: "rwlock_readers:", Role: impl.RoleReaders}},
		Promises: impl.Promises{
			AtomicCheckAndSet: "for readers", Reentrant: "no", RenewsItself: "no",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "writers'", GCPauseTolerance: "high",
		},
		Unsafe: "readers have no names: one whose lease has ended takes away another's count, and a writer enters",
		Weaknesses: append(LeaseWeaknesses(),
			"a reader whose lease has ended takes away another's count (reader-outlives-lease)",
			"each new reader lengthens the count of those that crashed (no scenario yet)",
			"the writer looks for readers in a second step (no scenario yet)",
		),
	}
}

func semaphoreEntry() impl.Spec {
	return impl.Spec{
		Name:      "semaphore",
		About:     "two permits in a sorted set, each scored by its expiry on the server's clock",
		New:       semaphore.New,
		Kind:      impl.KindSemaphore,
		Permits:   semaphore.DefaultPermits,
		KeyPrefix: "semaphore:",
		WallClock: true,
		Promises: impl.Promises{
			AtomicCheckAndSet: "yes", Reentrant: "no", RenewsItself: "no",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "yes", GCPauseTolerance: "high",
		},
		Unsafe: UnsafeUntold,
		Weaknesses: append(LeaseWeaknesses(),
			"a repeated acquire finds its own permit and says no (no scenario yet)",
			"a permit that has ended and was not swept is released with a yes (no scenario yet)",
		),
	}
}

func clientTimeEntry() impl.Spec {
	return semaphoreEntry().Variant("semaphore+client-time", func(e *impl.Spec) {
		e.About = "two permits in a sorted set, each scored by its expiry on its client's clock"
		e.New = semaphore.NewWithClientTime
		e.Unsafe = "a client whose clock is ahead of the others' sweeps permits that are alive"
		e.Weaknesses = append(e.Weaknesses,
			"a client whose clock is behind, or whose requests are late, has its permit swept early (permits)")
	})
}

func waitEntry() impl.Spec {
	return Basic().Variant("basic+wait", func(e *impl.Spec) {
		e.About = "basic, with a WAIT for one replica after each grant, which is taken back without it"
		e.New = basic.NewWaiting
		e.Needs = []string{impl.NeedReplicas}
		e.Weaknesses = append(e.Weaknesses, "the replica that is elected may not be the one that was waited for (failover-lagging-replica)")
	})
}

// telling is what locks on one node have in common that tell their holder when the
// lease ends, and do not renew it.
func telling(e impl.Spec, more ...string) impl.Spec {
	e.Abilities = []string{impl.AbilityUntil}
	e.Unsafe = UnsafeTold
	e.Promises.Reentrant, e.Promises.RenewsItself, e.Promises.SurvivesNodeLoss = "no", "no", "no"
	e.Promises.NeverDeletesAnothers, e.Promises.GCPauseTolerance = "yes", "Until tells"
	e.Weaknesses = append([]string{
		"work longer than the TTL is for nothing (slow-work)",
		"a late write reaches the resource after the next holder's (delayed-write)",
		"a node that restarts without its data frees a held lock (crash-restart-amnesia)",
		"a promoted replica may not have the lock (failover-before-replication)",
		"a node whose clock jumps frees a held lock early (kleppmann-clock-jump)",
	}, more...)
	return e
}

func transactionEntry() impl.Spec {
	return telling(impl.Spec{
		Name:      "transaction",
		About:     "WATCH, a look at the key, and a MULTI that fails if anybody was faster",
		New:       transaction.New,
		KeyPrefix: "transaction:",
		Promises:  impl.Promises{AtomicCheckAndSet: "with WATCH"},
	})
}

func signalEntry() impl.Spec {
	return telling(impl.Spec{
		Name:      "signal",
		About:     "SET NX PX whose waiters block on a list (BLPOP) until a release pushes a signal",
		New:       signal.New,
		KeyPrefix: "signal_lock:",
		Promises:  impl.Promises{AtomicCheckAndSet: "yes"},
	}, "a lease that ends by itself signals nothing, and a waiter sleeps on for up to a TTL (partition-holder)")
}

func pubsubEntry() impl.Spec {
	return telling(impl.Spec{
		Name:      "pubsub",
		About:     "SET NX PX whose waiters subscribe to a channel on which a release is published",
		New:       pubsub.New,
		KeyPrefix: "pubsub_lock:",
		Promises:  impl.Promises{AtomicCheckAndSet: "yes"},
	}, "a message reaches everybody who waits, and all but one ask for nothing (calm)")
}
