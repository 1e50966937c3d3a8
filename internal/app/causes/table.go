package causes

import (
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// The causes that are named outside their own row.
const (
	NeverExpires      ID = "never-expires"
	NeverRecovers     ID = "never-recovers"
	KeptOut           ID = "kept-out"
	WaitsForever      ID = "waits-forever"
	Failover          ID = "failover"
	ClockAhead        ID = "clock-ahead"
	ConnectionLost    ID = "lock-connection-lost"
	LossIgnored       ID = "loss-ignored"
	ForeignRelease    ID = "foreign-release"
	RenewalStops      ID = "renewal-stops"
	PausedHolder      ID = "paused-holder"
	SlowCall          ID = "slow-call"
	DelayedHolder     ID = "delayed-holder"
	MarkerExpired     ID = "marker-expired"
	WorkOutlastsLease ID = "work-outlasts-lease"
	WriteWithoutLock  ID = "write-without-lock"
	FailsInOverlap    ID = "fails-in-overlap"
	NoCommonLock      ID = "no-common-lock"
	Interrupted       ID = "interrupted"
	Race              ID = "race"
)

const (
	fence = "Make the data refuse a stale write: a conditional update, a unique key, " +
		"or a fencing token that the holder presents before it reads."
	recordWork    = "Record in the data that the work is done, in one atomic step with the check and the work."
	notRemembered = "A lock does not remember that the job has run. "
	notInMemory   = " A lock in memory keeps out only the threads of its own process."
	renewalTitle  = "the lease is no longer renewed while the work goes on"
)

// table has all causes. If several match a run, the first wins, so a root cause must come before the causes
// that match its consequences.
var table = []Cause{
	{
		ID: NeverExpires, Severity: checks.Bug,
		Title: "a lock without an expiry stays taken for ever",
		Fix:   "Set the TTL in the command that takes the lock.",
		rules: []rule{
			when(always, withAllLocks(refusesProbe)), when(probed, stored(keepsProbesOut)),
			refines(Interrupted, leftWithoutTTL),
		},
	},
	{
		ID: NeverRecovers, Severity: checks.Bug,
		Title: "no later worker gets through after a fault",
		Fix: "Give whatever a worker takes, such as a permit or a claim, an expiry in the same atomic step, " +
			"so that it returns without that worker.",
		rules: []rule{when(probed, neverRecovers), when(probed, staysUnfinished)},
	},
	{
		ID: "recovers-late", Severity: checks.Availability,
		Title: "the first worker after a fault does not get through",
		Fix:   "Go on with the work after removing what the failed worker has left, or let that expire by itself.",
		rules: []rule{when(probed, recoversLate)},
	},
	{
		ID: WaitsForever, Severity: checks.Bug,
		Title: "workers wait for ever",
		Fix:   "Take locks in one order, release them on every path, and give each wait a timeout.",
		rules: []rule{when(always, withAllLocks(waitsForever))},
	},
	{
		ID: Failover, Severity: checks.Limit,
		Title: "a failover that loses writes breaks the invariant",
		Fix:   "Keep the data in a store that does not lose writes. " + fence,
		rules: []rule{when(broken, lostWrites)},
	},
	{
		ID: ClockAhead, Severity: checks.Limit,
		Title: "a worker whose clock is ahead breaks the invariant",
		Fix:   "Let one clock decide when a lease ends, and not the clock of each worker.",
		FixIn: map[Store]string{
			Redis:    "Let the server decide when a lease ends: use a TTL, or its own time.",
			Database: "Let the database decide when a lease ends: set and compare the deadline with its now().",
			Files:    "Use a lock that ends with its process, such as flock, in place of a deadline.",
		},
		rules: []rule{when(broken, stored(clockAhead))},
	},
	{
		ID: ConnectionLost, Severity: checks.Limit,
		Title: "a holder that loses the connection of its lock breaks the invariant",
		Fix: "Do the work on the connection that holds the lock, and do not reconnect before the work is done. " +
			"Or make the data refuse a stale write, with a conditional update or a unique key.",
		rules: []rule{when(broken, worksAfterDrop)},
	},
	{
		ID: "deadlock", Severity: checks.Bug, IsSymptom: true,
		Title: "workers wait for each other's locks",
		Fix:   "Take the locks in one order, or release the first if another worker has the second.",
		rules: []rule{
			when(always, withAllLocks(deadlock)), refines(WaitsForever, deadlock), refines(Race, databaseDeadlock),
			when(notBroken, databaseDeadlock), when(notBroken, waitUntilAllGiveUp),
		},
	},
	{
		ID: ForeignRelease, Severity: checks.Bug, IsSymptom: true,
		Title: "a worker deletes another worker's lock",
		Fix:   "Release only a lock that was acquired, by comparing a unique token and deleting in one script.",
		FixIn: map[Store]string{
			Database: "Store a token that is unique to each claim, and release the row only WHERE it has that token.",
		},
		rules: []rule{
			when(broken, stored(sharedRelease)), when(broken, stored(foreignRelease)),
			when(notBroken, stored(deletedInUse)), when(always, stored(lateSharedRelease)),
		},
	},
	{
		ID: "foreign-extension", Severity: checks.Bug, IsSymptom: true,
		Title: "a worker extends another worker's lock",
		Fix:   "Extend only a lock that is still your own, by comparing a unique token and extending in one script.",
		rules: []rule{
			when(notBroken, foreignExtension), despiteLimit(foreignExtension),
			refines(LossIgnored, foreignExtension), refines(Interrupted, foreignExtension),
		},
	},
	{
		ID: KeptOut, Severity: checks.Bug,
		Title: "a dead worker's share of a lock stays taken while others use the lock",
		Fix:   "Give each holder a deadline of its own, and remove the holders whose deadline has passed.",
		rules: []rule{when(notBroken, withAllLocks(deadHoldRefuses)), when(notBroken, permitStaysLost)},
	},
	{
		ID: LossIgnored, Severity: checks.Bug,
		Title: "a worker goes on writing after the server has answered that its lock is gone",
		Fix:   "Stop the work when an extension or an ownership check fails.",
		rules: []rule{when(broken, stored(lossIgnored))},
	},
	{
		ID: RenewalStops, Severity: checks.Bug, IsSymptom: true,
		Title: renewalTitle,
		Fix: "Keep renewing after an error and during shutdown, or stop the work when renewal ends. " +
			"If your library cannot, make the TTL longer than the work.",
		rules: []rule{
			when(broken, lapse(facts.RenewalStopped)), when(broken, withAllLocks(leadsWhileCutOff)),
			when(notBroken, stored(renewalAbandoned)), despiteLimit(stored(renewalAbandoned)),
		},
	},
	{
		ID: "lease-revived", Severity: checks.Bug,
		Title: "a renewal takes the lock again after another worker has had it",
		Fix:   "Let the renewal fail if the key is gone, and stop the work.",
		rules: []rule{despiteLimit(stored(leaseRevived))},
	},
	{
		ID: MarkerExpired, Severity: checks.Limit,
		Title: "a worker that comes after the key has expired breaks the invariant",
		Fix:   recordWork,
		rules: []rule{when(broken, lapse(facts.MarkerExpired))},
	},
	{
		ID: PausedHolder, Severity: checks.Limit,
		Title: "a holder that is paused beyond its lease breaks the invariant",
		Fix:   fence,
		rules: []rule{
			when(broken, lapse(facts.HolderPaused)), refines(Race, databaseTimePasses(trace.Paused)),
		},
	},
	{
		ID: SlowCall, Severity: checks.Limit,
		Title: "a call that takes longer than the lease breaks the invariant",
		Fix:   "Renew the lease while waiting. " + fence,
		rules: []rule{
			when(broken, lapse(facts.ReplyDelayed)), refines(Race, databaseTimePasses(trace.SlowReply)),
		},
	},
	{
		ID: DelayedHolder, Severity: checks.Limit,
		Title: "a holder that a fault delays beyond its lease breaks the invariant",
		Fix:   fence,
		rules: []rule{when(broken, lapse(facts.HolderDelayed, facts.PrimaryMissing, facts.ServerMissing))},
	},
	{
		ID: "lease-too-short", Severity: checks.Bug,
		Title: "the lease does not survive an everyday pause",
		Fix: "Check whether your library expects seconds or milliseconds. " +
			"Make the lease much longer than the work, or renew it well before its end.",
		rules: []rule{refines(PausedHolder, stored(leaseTooShort)), refines(SlowCall, stored(leaseTooShort))},
	},
	{
		ID: "renewal-fails", Severity: checks.Bug,
		Title: "Redis rejects the renewal, and the work outlasts the lease",
		Fix: "Correct the renewal, and stop the work when it fails. " +
			"After NOSCRIPT, send the script itself with EVAL.",
		rules: []rule{when(always, lapse(facts.RenewalRejected))},
	},
	{
		ID: "script-not-reloaded", Severity: checks.Bug,
		Title: "a worker's scripts keep failing after Redis has restarted",
		Fix:   "After NOSCRIPT, send the script itself with EVAL, or load it again.",
		rules: []rule{when(notBroken, scriptsKeepFailing), refines(Interrupted, scriptsKeepFailing)},
	},
	{
		ID: "waits-for-itself", Severity: checks.Bug,
		Title: "a worker waits for a lock that it holds",
		Fix:   "Take the lock once, or use a reentrant one.",
		rules: []rule{refines(Race, waitsForItself), refines(WorkOutlastsLease, waitsForItself)},
	},
	{
		ID: "lease-shortened", Severity: checks.Bug,
		Title: "a holder shortens its own lease",
		Fix:   "Check the time that this request sets, and its unit.",
		rules: []rule{refines(WorkOutlastsLease, leaseShortened)},
	},
	{
		ID: "renewal-ends-early", Severity: checks.Bug,
		Title: renewalTitle,
		Fix: "The lock has a renewal, but it did not run for as long as the lock was held. " +
			"Find out what stops or blocks it.",
		rules: []rule{refines(WorkOutlastsLease, renewalEndsEarly)},
	},
	{
		ID: WorkOutlastsLease, Severity: checks.Bug,
		Title:       "the work takes longer than the lease",
		Fix:         "Renew the lease while working, or make it longer than the work.",
		FixIn:       map[Store]string{Redis: "Renew the lease while working, or make the TTL longer than the work."},
		FixInSpring: "With Redisson, a leaseTime turns off the watchdog: leave it out of lock or tryLock.",
		rules: []rule{
			when(always, lapse(facts.WorkTooLong)), refines(WorkOutlastsLease, writeUnderLaterLease),
		},
	},
	{
		ID: "lock-overwritten", Kind: Race, Severity: checks.Bug,
		Title: "a worker takes a lock that another worker holds",
		Fix:   "Take the lock in one atomic step that fails if it is held, such as SET with NX.",
		FixIn: map[Store]string{
			Database: "Claim the row with one UPDATE whose WHERE demands that it is free, and check the count of rows.",
		},
		rules: []rule{
			when(unchecked, stored(overwritten)), refines(Race, overwritten), refines(Race, joined),
			refines(WriteWithoutLock, overwritten), refines(ForeignRelease, stored(overwriteBeforeRemoval)),
		},
	},
	{
		ID: "lock-ends-with-statement", Kind: Race, Severity: checks.Bug,
		Title: "a lock of the database ends with the statement that takes it",
		Fix:   "Take the lock and do the work in one transaction, on one connection.",
		rules: []rule{when(unchecked, endsWithStatement), refines(Race, endsWithStatement)},
	},
	{
		ID: "write-after-release", Severity: checks.Bug, NeedsOnlyDelay: true,
		Title:       "a write is completed after the lock was released",
		Fix:         "Commit or await the write before releasing the lock.",
		FixInSpring: commitsAfterMethod,
		rules: []rule{
			when(broken, stored(writeAfterRelease)), when(unchecked, stored(commitAfterRelease)),
			refines(Race, writeAfterRelease), refines(Race, overwriteAfterRelease),
			refines(Interrupted, unlessRepeatedAfterCrash(workAfterRelease)),
		},
	},
	{
		ID: WriteWithoutLock, Severity: checks.Bug, NeedsOnlyDelay: true,
		Title: "a worker writes although it did not get the lock",
		Fix:   "Do the work only if the acquire succeeded.",
		rules: []rule{
			when(broken, stored(failsOpen)),
			when(broken, unlessRepeatedAfterCrash(stored(writeWithoutLock))), refines(Race, writeWithoutLock),
			refines(Race, duplicateWithoutLock), refines(Interrupted, unlessRepeatedAfterCrash(duplicateWithoutLock)),
			refines(Interrupted, unlessRepeatedAfterCrash(writeWithoutLock)),
		},
	},
	{
		ID: "shared-hold", Severity: checks.Bug,
		Title: "two threads of a worker are inside the lock at once",
		Fix:   "Let each thread or request acquire the lock, with a lock object and an owner ID of its own.",
		FixIn: map[Store]string{
			Database: "Let each thread or request acquire the lock, on a connection and with an owner ID of its own.",
		},
		rules: []rule{refines(Race, sharedHold), refines(Race, sharedGrant)},
	},
	{
		ID: "different-locks", Severity: checks.Bug,
		Title: "workers change the same data under different locks",
		Fix:   "Derive the lock's key from the data that it protects, and from nothing else.",
		rules: []rule{refines(Race, updateUnderDifferentLocks), refines(Race, duplicateUnderDifferentLocks)},
	},
	{
		ID: "stale-read", Severity: checks.Bug,
		Title: "a worker acts on data that it read before it had the lock",
		Fix:   "Read the data, or check the condition again, after acquiring the lock.",
		rules: []rule{refines(Race, staleRead), refines(Race, staleReadOfThread)},
	},
	{
		ID: "old-snapshot", Severity: checks.Bug,
		Title: "a worker reads from a snapshot that is older than its lock",
		Fix:   "Begin the transaction after acquiring the lock.",
		FixIn: map[Store]string{
			Database: "Take an advisory lock before the transaction begins. " +
				"Take a row lock with the first query of its transaction.",
		},
		FixInSpring: commitsAfterMethod,
		rules:       []rule{refines(Race, oldSnapshot)},
	},
	{
		ID: "rerun-after-release", Severity: checks.Bug,
		Title: "a job runs again after its lock was released",
		Fix:   notRemembered + "Check and record that in one atomic step with the work.",
		FixIn: map[Store]string{
			Redis: notRemembered +
				"Keep the key until it expires, or check and record that in one atomic step with the work.",
		},
		FixInSpring: "In Spring, @Scheduled runs on every replica: record each run in a row with a unique key, " +
			"or give ShedLock a lockAtLeastFor.",
		rules: []rule{refines(Race, rerunAfterRelease)},
	},
	{
		ID: "rerun-after-expiry", Severity: checks.Bug,
		Title: "a job runs again after its key has expired",
		Fix:   recordWork + " Or make the key outlast the time in which the job must run once.",
		rules: []rule{refines(Race, rerunAfterExpiry)},
	},
	{
		ID: "never-released", Severity: checks.Bug,
		Title: "a lock that is not released keeps the other workers out",
		Fix:   "Release the lock on every path, also after an error.",
		rules: []rule{
			refines(Race, neverReleased), when(notBroken, leaksLock), refines(WaitsForever, leaksInRequest),
		},
	},
	{
		ID: "claim-ignored", Severity: checks.Bug,
		Title: "a worker does the work although its claim has failed",
		Fix:   "Do the work only if the reply shows that this write has changed something.",
		rules: []rule{refines(Race, claimIgnored), refines(Interrupted, claimIgnored)},
	},
	{
		ID: "queued-before-commit", Severity: checks.Bug,
		Title: "a job is queued before its transaction is committed",
		Fix:   "Queue the job after the commit, or store it in a table in the same transaction.",
		rules: []rule{refines(Race, queuedBeforeCommit), refines(Interrupted, queuedBeforeCommit)},
	},
	{
		ID: NoCommonLock, Severity: checks.Bug,
		Title: "workers change the same data without a common lock",
		Fix:   "Make sure that this path takes a lock that all workers share." + notInMemory,
		FixIn: map[Store]string{
			Redis: "Make sure that this path takes the lock, and that the lock is in Redis." + notInMemory,
			Database: "Read and write in one transaction that first takes a lock of the database: " +
				"SELECT FOR UPDATE if the row exists, or else an advisory lock. " +
				"Or use SERIALIZABLE, and repeat a transaction that fails." + notInMemory,
			Files: "Before the read, lock a file that all workers share, as flock does." + notInMemory,
		},
		FixInSpring: "In Java, synchronized and ReentrantLock keep out only the threads of one replica.",
		rules:       []rule{refines(Race, updateWithoutLock)},
	},
	{
		ID: "retry-meets-own-lock", Severity: checks.Bug,
		Title: "an acquire that is sent again finds its own lock taken",
		Fix:   "After an error, compare the lock's token with your own before giving up.",
		rules: []rule{refines(Interrupted, retryMeetsOwnLock)},
	},
	{
		ID: "job-lost", Severity: checks.Bug,
		Title: "a job is lost",
		Fix: "Keep a record of the job until its work is done, and run unfinished jobs again. " +
			"Create that record in one atomic step with the change that calls for the job.",
		rules: []rule{refines(Interrupted, takenJobLost), refines(Interrupted, unqueuedJobLost)},
	},
	{
		ID: "write-resent", Severity: checks.Bug,
		Title: "a write is sent again after its reply was lost",
		Fix:   "The first attempt had succeeded. Give the write a unique key, or turn off the client's retries for it.",
		rules: []rule{refines(Interrupted, writeResent)},
	},
	{
		ID: "work-interrupted", Severity: checks.Bug, IsVague: true,
		Title: "the invariant breaks when the work is interrupted or repeated",
		Fix:   "A lock does not undo or deduplicate work: make the change atomic, and safe to repeat.",
		rules: []rule{refines(Interrupted, workInterrupted)},
	},
	{
		ID: "failed-write-ignored", Severity: checks.Bug,
		Title: "a worker goes on although its write has failed",
		Fix:   "Stop the work when a write returns an error, and report the failure.",
		rules: []rule{refines(Interrupted, failedWriteIgnored)},
	},
	{
		ID: "all-give-up", Severity: checks.Availability,
		Title: "all workers give up because of each other",
		Fix:   "Take the locks in one order, or try again after a random delay.",
		rules: []rule{when(notBroken, allGiveUp)},
	},
	{
		ID: FailsInOverlap, Severity: checks.Availability,
		Title: "a worker fails when another one runs at the same time",
		Fix:   "Do this step under the lock, or treat the error as a sign that another worker was faster.",
		rules: []rule{when(notBroken, failsInOverlap)},
	},
	{
		ID: Interrupted, Severity: checks.Bug, IsVague: true,
		Title: "the invariant breaks after a fault, and the cause was not determined",
		rules: []rule{when(broken, unexplainedAfterFault)},
	},
	{
		ID: Race, Severity: checks.Bug, NeedsOnlyDelay: true, IsVague: true,
		Title: "the invariant breaks, and the cause was not determined",
		rules: []rule{when(broken, unexplained)},
	},
}
