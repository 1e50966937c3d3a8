package mutants

import (
	"github.com/holdfast-io/holdfast/impl/mutants/fair"
	"github.com/holdfast-io/holdfast/impl/mutants/redlock"
	"github.com/holdfast-io/holdfast/impl/mutants/rwlock"
	"github.com/holdfast-io/holdfast/impl/mutants/semaphore"
)

// quorums returns each bug of Redlock in a sequential and in a parallel lock.
func quorums() []Mutant {
	var sequential, parallel []Mutant
	for _, bug := range redlockBugs {
		m := Mutant{Name: bug.name, TwinOf: "redlock", About: bug.about, New: with(redlock.New, bug.wrong)}
		sequential = append(sequential, m)
		if bug.wrong.KeepsLateVotes { // Votes that are cast together have all expired when they are late.
			continue
		}
		bug.wrong.Parallel = true
		m.Name, m.TwinOf, m.New = m.Name+"+parallel", "redlock+parallel", with(redlock.New, bug.wrong)
		parallel = append(parallel, m)
	}
	return append(sequential, parallel...)
}

var redlockBugs = []struct {
	name  string
	wrong redlock.Mistakes
	about string
}{
	{
		"redlock-without-elapsed-check", redlock.Mistakes{NoElapsedCheck: true},
		"votes count however long they took to arrive, so the first may already have expired",
	},
	{
		"redlock-drift-added", redlock.Mistakes{DriftAdded: true},
		"the drift allowance is added to the validity instead of subtracted, so votes count for up to 1.1 TTL",
	},
	{
		"redlock-quorum-half", redlock.Mistakes{HalfIsEnough: true},
		"the quorum is N/2 votes, so two clients can each have a quorum",
	},
	{
		"redlock-quorum-rounded-up", redlock.Mistakes{RoundsUp: true},
		"the quorum is half the nodes rounded up, which is not a majority when the number of nodes is even",
	},
	{
		"redlock-quorum-of-reachable", redlock.Mistakes{QuorumOfReachable: true},
		"the quorum is counted among the nodes that replied, so each side of a partition has one",
	},
	{
		"redlock-quorum-all", redlock.Mistakes{QuorumIsAll: true},
		"every node must vote yes, so one failed node blocks all clients",
	},
	{
		"redlock-error-is-yes", redlock.Mistakes{ErrorIsYes: true},
		"a failed node counts as a yes vote, so two clients that reach no node both hold the lock",
	},
	{
		"redlock-release-only-yes", redlock.Mistakes{ReleaseOnlyYes: true},
		"a failed attempt is released only on nodes that replied yes, so a vote whose reply was lost stays",
	},
	{
		"redlock-cleanup-on-cancelled-context", redlock.Mistakes{CleanUpOnCallersContext: true},
		"votes are released using the expired context that caused the failure, so they stay for a TTL",
	},
	{
		"redlock-quorum-by-client", redlock.Mistakes{QuorumByClient: true},
		"one client is misconfigured with a quorum of one vote",
	},
	{
		"redlock-waits-at-a-split", redlock.Mistakes{WaitsAtASplit: true},
		"a tie among an even number of nodes is not handled, so acquire never returns",
	},
	{
		"redlock-one-error-is-failure", redlock.Mistakes{OneErrorIsFailure: true},
		"an error from one node fails the acquire although a majority voted yes",
	},
	{
		"redlock-late-votes-kept", redlock.Mistakes{KeepsLateVotes: true},
		"votes that arrive too late are not released, so they stay for a TTL",
	},
	{
		"redlock-elapsed-of-all-attempts", redlock.Mistakes{ElapsedOfAllAttempts: true},
		"the time of earlier attempts is subtracted from the validity too, so fresh votes are rejected as late",
	},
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
