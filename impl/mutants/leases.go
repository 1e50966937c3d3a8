package mutants

import (
	"github.com/holdfast-io/holdfast/impl/mutants/basic"
	"github.com/holdfast-io/holdfast/impl/mutants/reference"
	"github.com/holdfast-io/holdfast/impl/mutants/watchdog"
)

func ttls() []Mutant {
	return []Mutant{
		{
			Name: "no-ttl", TwinOf: "basic",
			About: "the key has no TTL, so a crashed holder keeps the lock forever",
			New:   with(basic.New, basic.Mistakes{NoTTL: true}),
		},
		{
			Name: "setnx-then-pexpire", TwinOf: "basic",
			About: "the TTL is set by a second command, so a holder that crashes in between keeps the lock forever",
			New:   with(basic.New, basic.Mistakes{ExpireSeparately: true}),
		},
		{
			Name: "ttl-in-whole-seconds", TwinOf: "basic",
			About: "the TTL is truncated to whole seconds (at least one), so the key expires too early or much too late",
			New:   with(basic.New, basic.Mistakes{WholeSecondTTL: true}),
		},
		{
			Name: "ttl-zero", TwinOf: "basic",
			About: "the TTL is computed as 0, so Redis deletes the key at once and every acquire succeeds",
			New:   with(basic.New, basic.Mistakes{ZeroTTL: true}),
		},
		{
			Name: "validity-from-wall-clock", TwinOf: "reference",
			About: "the lease's end is read from the server's wall clock; if that clock is ahead, the holder trusts its lease too long",
			New:   with(reference.New, reference.Mistakes{ServersClock: true}),
		},
		{
			Name: "validity-by-time-of-day", TwinOf: "reference",
			About: "the lease is timed with the client's wall clock; if that clock is set back, the holder trusts its lease too long",
			New:   with(reference.New, reference.Mistakes{TimeOfDay: true}),
		},
		{
			Name: "ttl-in-nanoseconds", TwinOf: "basic",
			About: "the TTL is sent in the wrong unit, so the key lasts for centuries",
			New:   with(basic.New, basic.Mistakes{WrongUnit: true}),
		},
		{
			Name: "getset-scheme", TwinOf: "basic",
			About: "the expiry is stored in the value and an expired key is taken with GETSET, so a slow client overwrites a faster one's key",
			New:   with(basic.New, basic.Mistakes{GetSet: true}),
		},
		{
			Name: "drift-added-to-until", TwinOf: "reference",
			About: "the drift allowance is added to the validity reported to the holder instead of subtracted",
			New:   with(reference.New, reference.Mistakes{DriftAdded: true}),
		},
		{
			Name: "until-from-reply", TwinOf: "reference",
			About: "the validity is counted from the reply, so a slow reply makes it too long",
			New:   with(reference.New, reference.Mistakes{UntilFromReply: true}),
		},
		{
			Name: "elapsed-in-other-unit", TwinOf: "reference",
			About: "the duration of the acquire is measured in the wrong unit, so only a third of it is counted",
			New:   with(reference.New, reference.Mistakes{ElapsedInOtherUnit: true}),
		},
		{
			Name: "until-from-first-try", TwinOf: "reference",
			About: "the validity is counted from the first of many attempts, so after a long wait it is already used up",
			New:   reference.NewFirstTry,
		},
	}
}

func renewals() []Mutant {
	return []Mutant{
		{
			Name: "renewal-interval-equal-to-ttl", TwinOf: "watchdog",
			About: "the renewal is sent just after the key has expired",
			New:   with(watchdog.New, watchdog.Mistakes{IntervalIsTTL: true}),
		},
		{
			Name: "renewal-never-stopped", TwinOf: "watchdog",
			About: "release does not stop the renewer, which then also renews the same object's next lease",
			New:   with(watchdog.New, watchdog.Mistakes{NeverStops: true}),
		},
		{
			Name: "renewal-stops-after-one-error", TwinOf: "reference",
			About: "one failed renewal stops all further renewals, although the lease has time left",
			New:   with(reference.New, reference.Mistakes{RenewalStopsAtFirstError: true}),
		},
		{
			Name: "renewal-not-joined", TwinOf: "reference",
			About: "release leaves the renewer running, and it keeps sending renewals for a released lease",
			New:   with(reference.New, reference.Mistakes{RenewerNotJoined: true}),
		},
		{
			Name: "extend-as-set", TwinOf: "reference",
			About: "extend rewrites the key, overwriting another holder's",
			New:   with(reference.New, reference.Mistakes{ExtendBySet: true}),
		},
		{
			Name: "extend-as-bare-pexpire", TwinOf: "reference",
			About: "extend does not check the owner, so it succeeds on another holder's key",
			New:   with(reference.New, reference.Mistakes{ExtendByBarePExpire: true}),
		},
		{
			Name: "extend-as-set-nx", TwinOf: "reference",
			About: "extend recreates an expired key, although other clients may have held the lock in between",
			New:   with(reference.New, reference.Mistakes{ExtendBySetNX: true}),
		},
		{
			Name: "renewal-never-started", TwinOf: "watchdog",
			About: "the lease is never renewed, so work that takes longer than the TTL continues without the lock",
			New:   with(watchdog.New, watchdog.Mistakes{NeverRenews: true}),
		},
		{
			Name: "renewal-in-wrong-unit", TwinOf: "watchdog",
			About: "a renewal sets a TTL a thousand times too long, so a crashed holder keeps the lock",
			New:   with(watchdog.New, watchdog.Mistakes{WrongUnit: true}),
		},
		{
			Name: "renewal-shrinks", TwinOf: "watchdog",
			About: "a renewal sets only half the TTL that acquire set",
			New:   with(watchdog.New, watchdog.Mistakes{Shrinks: true}),
		},
		{
			Name: "renewal-not-restarted", TwinOf: "watchdog",
			About: "after a rejected renewal, the lock object never renews later leases",
			New:   with(watchdog.New, watchdog.Mistakes{NotRestartedAfterLoss: true}),
		},
		{
			Name: "renewal-dead-after-error", TwinOf: "reference",
			About: "after one failed renewal, the lock object never renews again, even for later leases",
			New:   with(reference.New, reference.Mistakes{RenewsNoMore: true}),
		},
		{
			Name: "renewal-without-owner", TwinOf: "watchdog",
			About: "the renewer is started even if the acquire failed, so an orphaned key is renewed forever",
			New:   with(watchdog.New, watchdog.Mistakes{RenewsWithoutOwner: true}),
		},
		{
			Name: "renewal-outlives-release", TwinOf: "watchdog",
			About: "the renewer is stopped only if the release succeeds, so an orphaned key is renewed forever",
			New:   with(watchdog.New, watchdog.Mistakes{StopsAfterRelease: true}),
		},
	}
}

// moreRenewals returns the bugs that show only during long work, or with a fault in the middle of it.
func moreRenewals() []Mutant {
	return []Mutant{
		{
			Name: "renewal-on-callers-context", TwinOf: "watchdog",
			About: "the renewer uses the acquire's context, which the caller cancels, so the lease is never renewed",
			New:   with(watchdog.New, watchdog.Mistakes{RenewsOnCallersContext: true}),
		},
		{
			Name: "extend-adds-up", TwinOf: "reference",
			About: "extend adds the TTL to the remaining time, so a crashed holder keeps the lock for many TTLs",
			New:   with(reference.New, reference.Mistakes{AddsUp: true}),
		},
		{
			Name: "failed-extend-deletes", TwinOf: "reference",
			About: "a failed extend is cleaned up like a failed acquire, which deletes the holder's own key",
			New:   with(reference.New, reference.Mistakes{FailedExtendDeletes: true}),
		},
		{
			Name: "few-renewals", TwinOf: "reference",
			About: "a lease is renewed at most four times, however long the work takes",
			New:   with(reference.New, reference.Mistakes{FewRenewals: true}),
		},
	}
}

// leases returns the bugs in determining when a lease ends.
func leases() []Mutant {
	return []Mutant{
		{
			Name: "flag-never-expires", TwinOf: "reference",
			About: "the holder believes it has the lock until a renewal is rejected, even if no renewal reaches the server",
			New:   with(reference.New, reference.Mistakes{FlagOnly: true}),
		},
		{
			Name: "refusal-is-an-error", TwinOf: "reference",
			About: "a rejected renewal is retried like a network error, so the holder is notified only when its lease would have expired",
			New:   with(reference.New, reference.Mistakes{RefusalIsAnError: true}),
		},
		{
			Name: "renewed-after-loss", TwinOf: "reference",
			About: "the holder is notified of a loss at the first error but renewal continues, so the lock stays taken forever with no holder",
			New:   with(reference.New, reference.Mistakes{RenewsAfterLoss: true}),
		},
		{
			Name: "loss-waits-for-reader", TwinOf: "reference",
			About: "the loss notification blocks until it is received, and release waits for it",
			New:   with(reference.New, reference.Mistakes{LossWaitsForReader: true}),
		},
	}
}
