package mutants

import (
	"github.com/holdfast-io/holdfast/impl/mutants/fair"
	"github.com/holdfast-io/holdfast/impl/mutants/redlock"
	"github.com/holdfast-io/holdfast/impl/mutants/rwlock"
	"github.com/holdfast-io/holdfast/impl/mutants/semaphore"
)

func quorums() []Mutant {
	return []Mutant{
		{
			Name: "redlock-without-elapsed-check", TwinOf: "redlock",
			About: "votes count however long they took to arrive, so the first may already have expired",
			New:   with(redlock.New, redlock.Mistakes{NoElapsedCheck: true}),
		},
		{
			Name: "redlock-drift-added", TwinOf: "redlock",
			About: "the drift allowance is added to the validity instead of subtracted, so votes count for up to 1.1 TTL",
			New:   with(redlock.New, redlock.Mistakes{DriftAdded: true}),
		},
		{
			Name: "redlock-quorum-half", TwinOf: "redlock",
			About: "the quorum is N/2 votes, so two clients can each have a quorum",
			New:   with(redlock.New, redlock.Mistakes{HalfIsEnough: true}),
		},
		{
			Name: "redlock-quorum-rounded-up", TwinOf: "redlock",
			About: "the quorum is half the nodes rounded up, which is not a majority when the number of nodes is even",
			New:   with(redlock.New, redlock.Mistakes{RoundsUp: true}),
		},
		{
			Name: "redlock-quorum-of-reachable", TwinOf: "redlock",
			About: "the quorum is counted among the nodes that replied, so each side of a partition has one",
			New:   with(redlock.New, redlock.Mistakes{QuorumOfReachable: true}),
		},
		{
			Name: "redlock-quorum-all", TwinOf: "redlock",
			About: "every node must vote yes, so one failed node blocks all clients",
			New:   with(redlock.New, redlock.Mistakes{QuorumIsAll: true}),
		},
		{
			Name: "redlock-error-is-yes", TwinOf: "redlock",
			About: "a failed node counts as a yes vote, so two clients that reach no node both hold the lock",
			New:   with(redlock.New, redlock.Mistakes{ErrorIsYes: true}),
		},
		{
			Name: "redlock-release-only-yes", TwinOf: "redlock",
			About: "a failed attempt is released only on nodes that replied yes, so a vote whose reply was lost stays",
			New:   with(redlock.New, redlock.Mistakes{ReleaseOnlyYes: true}),
		},
		{
			Name: "redlock-cleanup-on-cancelled-context", TwinOf: "redlock",
			About: "votes are released using the expired context that caused the failure, so they stay for a TTL",
			New:   with(redlock.New, redlock.Mistakes{CleanUpOnCallersContext: true}),
		},
		{
			Name: "redlock-quorum-by-client", TwinOf: "redlock",
			About: "one client is misconfigured with a quorum of one vote",
			New:   with(redlock.New, redlock.Mistakes{QuorumByClient: true}),
		},
		{
			Name: "redlock-waits-at-a-split", TwinOf: "redlock",
			About: "a tie among an even number of nodes is not handled, so acquire never returns",
			New:   with(redlock.New, redlock.Mistakes{WaitsAtASplit: true}),
		},
		{
			Name: "redlock-one-error-is-failure", TwinOf: "redlock",
			About: "an error from one node fails the acquire although a majority voted yes",
			New:   with(redlock.New, redlock.Mistakes{OneErrorIsFailure: true}),
		},
		{
			Name: "redlock-late-votes-kept", TwinOf: "redlock",
			About: "votes that arrive too late are not released, so they stay for a TTL",
			New:   with(redlock.New, redlock.Mistakes{KeepsLateVotes: true}),
		},
		{
			Name: "redlock-elapsed-of-all-attempts", TwinOf: "redlock",
			About: "the time of earlier attempts is subtracted from the validity too, so fresh votes are rejected as late",
			New:   with(redlock.New, redlock.Mistakes{ElapsedOfAllAttempts: true}),
		},
	}
}

// advanced returns the bugs of locks that are more than a mutex, or queue for one.
func advanced() []Mutant {
	return []Mutant{
		{
			Name: "waiter-left-in-queue", TwinOf: "fair",
			About: "a waiter that gives up stays in the queue, so the free lock waits for a client that has left",
			New:   with(fair.New, fair.Options{StaysQueued: true}),
		},
		{
			Name: "readers-share-first-ttl", TwinOf: "rwlock",
			About: "the reader count keeps the first reader's TTL, so a writer enters while a later reader holds the lock",
			New:   with(rwlock.New, rwlock.Mistakes{FirstReadersTTL: true}),
		},
		{
			Name: "permits-by-client-clocks", TwinOf: "semaphore",
			About: "permits expire by client clocks, so a client whose clock is ahead removes valid permits",
			New:   with(semaphore.New, semaphore.Options{ClientTime: true}),
		},
		{
			Name: "permits-without-names", TwinOf: "semaphore",
			About: "release frees the oldest permit regardless of its owner, so a late holder frees another client's permit",
			New:   with(semaphore.New, semaphore.Options{NamelessRelease: true}),
		},
		{
			Name: "permits-reset", TwinOf: "semaphore",
			About: "a starting client resets all permits, including those that other clients hold",
			New:   with(semaphore.New, semaphore.Options{ResetsAtStart: true}),
		},
		{
			Name: "one-permit-too-many", TwinOf: "semaphore",
			About: "the count comparison is reversed, so there is one more holder than there are permits",
			New:   with(semaphore.New, semaphore.Options{OneTooMany: true}),
		},
		{
			Name: "reader-entry-stays", TwinOf: "rwlock",
			About: "a reader leaves a stale entry behind and later reads while a writer holds the lock",
			New:   with(rwlock.New, rwlock.Mistakes{EntryStays: true}),
		},
		{
			Name: "writer-does-not-look", TwinOf: "rwlock",
			About: "a writer does not check for readers",
			New:   with(rwlock.New, rwlock.Mistakes{WriterDoesNotLook: true}),
		},
		{
			Name: "queues-twice", TwinOf: "fair",
			About: "after an error the waiter enqueues again, behind its own abandoned entry",
			New:   with(fair.New, fair.Options{QueuesTwice: true}),
		},
		{
			Name: "waiter-forgotten", TwinOf: "fair",
			About: "a queue entry expires after one TTL while its waiter is still waiting",
			New:   with(fair.New, fair.Options{ForgetsWaiters: true}),
		},
	}
}
