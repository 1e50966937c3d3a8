package own

import (
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/fair"
	"github.com/holdfast-io/holdfast/impl/pubsub"
	"github.com/holdfast-io/holdfast/impl/redlock"
	"github.com/holdfast-io/holdfast/impl/rwlock"
	"github.com/holdfast-io/holdfast/impl/semaphore"
	"github.com/holdfast-io/holdfast/impl/signal"
	"github.com/holdfast-io/holdfast/impl/transaction"
)

// Advanced returns the locks that are more than a mutex, queue for one, or need more
// than a plain server.
func Advanced() []impl.Spec {
	return []impl.Spec{
		fairEntry(), rwEntry(), semaphoreEntry(), clientTimeEntry(), waitEntry(), transactionEntry(), signalEntry(), pubsubEntry(),
		withDelex(Basic(), basic.NewWithDelex, "SET NX PX, and DELEX IFEQ to release, as in the Redis documentation"),
		withDelex(Redlock(), redlock.NewWithDelex, "redlock that releases its votes with DELEX IFEQ"),
	}
}

func fairEntry() impl.Spec {
	return impl.Spec{
		Name:      "fair",
		About:     "a polled queue of waiters ordered by arrival time; the first one acquires with SET NX PX",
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
			"work that takes longer than the TTL continues without the lock (slow-work)",
			"a retried acquire that had succeeded waits for its own key to expire (partition-holder)",
			"a waiter that crashes at the head of the queue blocks all clients for as long as new ones arrive (fair-queue-crashed-waiter)",
			"the queue order depends on the waiters' own clocks (no scenario yet)",
		),
	}
}

func rwEntry() impl.Spec {
	return impl.Spec{
		Name:      "rwlock",
		About:     "a reader count with one TTL, and a key for the writer, which checks for readers last",
		New:       rwlock.New,
		Kind:      impl.KindRW,
		KeyPrefix: "rwlock:",
		Beside:    []impl.Key{{Name: "rwlock_readers:", Role: impl.RoleReaders}},
		Promises: impl.Promises{
			AtomicCheckAndSet: "for readers", Reentrant: "no", RenewsItself: "no",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "writers'", GCPauseTolerance: "high",
		},
		Unsafe: "readers are counted anonymously, so one whose lease has expired decrements another's count and a writer enters",
		Weaknesses: append(LeaseWeaknesses(),
			"a reader whose lease has expired decrements another reader's count (reader-outlives-lease)",
			"each new reader extends the TTL of counts left by crashed readers (no scenario yet)",
			"the writer checks for readers in a separate, non-atomic step (no scenario yet)",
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
			"a retried acquire finds its own permit and reports failure (no scenario yet)",
			"releasing an expired permit that has not been removed yet reports success (no scenario yet)",
		),
	}
}

func clientTimeEntry() impl.Spec {
	return semaphoreEntry().Variant("semaphore+client-time", func(e *impl.Spec) {
		e.About = "two permits in a sorted set, each scored by its expiry on its client's clock"
		e.New = semaphore.NewWithClientTime
		e.Unsafe = "a client whose clock is ahead removes permits that are still valid"
		e.Weaknesses = append(e.Weaknesses,
			"a client whose clock is behind, or whose requests are delayed, has its permit removed early (permits)")
	})
}

func waitEntry() impl.Spec {
	return Basic().Variant("basic+wait", func(e *impl.Spec) {
		e.About = "basic, plus a WAIT for one replica after each grant; the grant is undone if no replica acknowledges it"
		e.New = basic.NewWaiting
		e.Needs = []string{impl.NeedReplicas}
		e.Weaknesses = append(e.Weaknesses, "the promoted replica may not be the one that acknowledged the grant (failover-lagging-replica)")
	})
}

func withDelex(twin impl.Spec, build impl.New, about string) impl.Spec {
	return twin.Variant(twin.Name+"+delex", func(e *impl.Spec) {
		e.About, e.New = about, build
		e.Needs = []string{impl.NeedDelex}
		e.Promises.NeverDeletesAnothers = "yes"
	})
}

// withValidity fills in what the single-node locks share that report their expiry and do not renew.
func withValidity(e impl.Spec, more ...string) impl.Spec {
	e.Abilities = []string{impl.AbilityUntil}
	e.Unsafe = UnsafeTold
	e.Promises.Reentrant, e.Promises.RenewsItself, e.Promises.SurvivesNodeLoss = "no", "no", "no"
	e.Promises.NeverDeletesAnothers, e.Promises.GCPauseTolerance = "yes", "reported by Until"
	e.Weaknesses = append([]string{
		"work that takes longer than the TTL is wasted (slow-work)",
		"a delayed write can overwrite the next holder's (delayed-write)",
		"a node that restarts without its data frees a held lock (crash-restart-amnesia)",
		"a promoted replica may not have the lock (failover-before-replication)",
		"a clock jump on the node frees a held lock early (kleppmann-clock-jump)",
	}, more...)
	return e
}

func transactionEntry() impl.Spec {
	return withValidity(impl.Spec{
		Name:      "transaction",
		About:     "WATCH, a read of the key, and a MULTI that fails if another client changed it first",
		New:       transaction.New,
		KeyPrefix: "transaction:",
		Promises:  impl.Promises{AtomicCheckAndSet: "with WATCH"},
	})
}

func signalEntry() impl.Spec {
	return withValidity(impl.Spec{
		Name:      "signal",
		About:     "SET NX PX whose waiters block on a list (BLPOP) until a release pushes a signal",
		New:       signal.New,
		KeyPrefix: "signal_lock:",
		Promises:  impl.Promises{AtomicCheckAndSet: "yes"},
	}, "an expiring lease sends no signal, so a waiter can sleep for up to another TTL (partition-holder)")
}

func pubsubEntry() impl.Spec {
	return withValidity(impl.Spec{
		Name:      "pubsub",
		About:     "SET NX PX whose waiters subscribe to a channel on which a release is published",
		New:       pubsub.New,
		KeyPrefix: "pubsub_lock:",
		Promises:  impl.Promises{AtomicCheckAndSet: "yes"},
	}, "a release wakes every waiter, and all but one retry in vain (calm)")
}
