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
			About: "the key has no TTL: a holder that dies keeps the lock for ever",
			New:   with(basic.New, basic.Mistakes{NoTTL: true}),
		},
		{
			Name: "setnx-then-pexpire", TwinOf: "basic",
			About: "the TTL is set by a second command: a holder that dies in between keeps the lock for ever",
			New:   with(basic.New, basic.Mistakes{ExpireSeparately: true}),
		},
		{
			Name: "ttl-in-whole-seconds", TwinOf: "basic",
			About: "the TTL is cut to whole seconds, at least one: the key expires before, or long after, its time",
			New:   with(basic.New, basic.Mistakes{WholeSecondTTL: true}),
		},
		{
			Name: "ttl-zero", TwinOf: "basic",
			About: "the TTL comes out as 0: Redis deletes the key at once and says yes, to everybody",
			New:   with(basic.New, basic.Mistakes{ZeroTTL: true}),
		},
		{
			Name: "validity-from-wall-clock", TwinOf: "reference",
			About: "the end of the lease is read off the server's wall clock, which can be set: set ahead, the holder believes too long",
			New:   with(reference.New, reference.Mistakes{ServersClock: true}),
		},
		{
			Name: "validity-by-time-of-day", TwinOf: "reference",
			About: "the lease is measured by the client's wall clock: set back, the holder believes too long",
			New:   with(reference.New, reference.Mistakes{TimeOfDay: true}),
		},
		{
			Name: "ttl-in-nanoseconds", TwinOf: "basic",
			About: "the TTL is sent in another unit: the key stays for centuries",
			New:   with(basic.New, basic.Mistakes{WrongUnit: true}),
		},
		{
			Name: "getset-scheme", TwinOf: "basic",
			About: "the expiry stands in the value, and an expired key is taken over by GETSET: a slow one overwrites a fast one's",
			New:   with(basic.New, basic.Mistakes{GetSet: true}),
		},
		{
			Name: "drift-added-to-until", TwinOf: "reference",
			About: "the allowance for drift is added to the validity that the holder is told",
			New:   with(reference.New, reference.Mistakes{DriftAdded: true}),
		},
		{
			Name: "until-from-reply", TwinOf: "reference",
			About: "the validity counts from the reply: a slow reply makes it too long",
			New:   with(reference.New, reference.Mistakes{UntilFromReply: true}),
		},
		{
			Name: "elapsed-in-other-unit", TwinOf: "reference",
			About: "the time that acquire took is measured in another unit: a third of it counts",
			New:   with(reference.New, reference.Mistakes{ElapsedInOtherUnit: true}),
		},
		{
			Name: "until-from-first-try", TwinOf: "reference",
			About: "the validity counts from the first of many tries: after a long wait it is over at once",
			New:   reference.NewFirstTry,
		},
	}
}

func renewals() []Mutant {
	return []Mutant{
		{
			Name: "renewal-interval-equal-to-ttl", TwinOf: "watchdog",
			About: "the renewal comes when the key has just expired",
			New:   with(watchdog.New, watchdog.Mistakes{IntervalIsTTL: true}),
		},
		{
			Name: "renewal-never-stopped", TwinOf: "watchdog",
			About: "release does not stop the renewer: it renews the next lease of the same object too",
			New:   with(watchdog.New, watchdog.Mistakes{NeverStops: true}),
		},
		{
			Name: "renewal-stops-after-one-error", TwinOf: "reference",
			About: "one failed renewal ends them all though the lease has time left",
			New:   with(reference.New, reference.Mistakes{RenewalStopsAtFirstError: true}),
		},
		{
			Name: "renewal-not-joined", TwinOf: "reference",
			About: "release leaves the renewer running: it goes on sending for a lease that is over",
			New:   with(reference.New, reference.Mistakes{RenewerNotJoined: true}),
		},
		{
			Name: "extend-as-set", TwinOf: "reference",
			About: "extend writes the key anew, over another holder's",
			New:   with(reference.New, reference.Mistakes{ExtendBySet: true}),
		},
		{
			Name: "extend-as-bare-pexpire", TwinOf: "reference",
			About: "extend does not ask whose key it lengthens, and says yes for another's",
			New:   with(reference.New, reference.Mistakes{ExtendByBarePExpire: true}),
		},
		{
			Name: "extend-as-set-nx", TwinOf: "reference",
			About: "extend makes a key that is gone again, although others may have had the lock in between",
			New:   with(reference.New, reference.Mistakes{ExtendBySetNX: true}),
		},
		{
			Name: "renewal-never-started", TwinOf: "watchdog",
			About: "nothing renews: work that is longer than the TTL goes on without the lock",
			New:   with(watchdog.New, watchdog.Mistakes{NeverRenews: true}),
		},
		{
			Name: "renewal-in-wrong-unit", TwinOf: "watchdog",
			About: "a renewal asks for a thousand times too long: a holder that dies keeps the lock",
			New:   with(watchdog.New, watchdog.Mistakes{WrongUnit: true}),
		},
		{
			Name: "renewal-shrinks", TwinOf: "watchdog",
			About: "a renewal asks for half of what acquire asked for",
			New:   with(watchdog.New, watchdog.Mistakes{Shrinks: true}),
		},
		{
			Name: "renewal-not-restarted", TwinOf: "watchdog",
			About: "after a refused renewal the object renews no later lease",
			New:   with(watchdog.New, watchdog.Mistakes{NotRestartedAfterLoss: true}),
		},
		{
			Name: "renewal-dead-after-error", TwinOf: "reference",
			About: "after one failed renewal the object renews nothing any more, later leases included",
			New:   with(reference.New, reference.Mistakes{RenewsNoMore: true}),
		},
		{
			Name: "renewal-without-owner", TwinOf: "watchdog",
			About: "the renewal of an acquire that failed is started all the same: its key is renewed for ever",
			New:   with(watchdog.New, watchdog.Mistakes{RenewsWithoutOwner: true}),
		},
		{
			Name: "renewal-outlives-release", TwinOf: "watchdog",
			About: "the renewal is stopped only when the release has worked: a lost key is renewed for ever",
			New:   with(watchdog.New, watchdog.Mistakes{StopsAfterRelease: true}),
		},
	}
}

// moreRenewals are mistakes that need long work, or trouble in the middle of it.
func moreRenewals() []Mutant {
	return []Mutant{
		{
			Name: "renewal-on-callers-context", TwinOf: "watchdog",
			About: "the renewal runs on the context of the acquire, which its caller ends: nothing renews",
			New:   with(watchdog.New, watchdog.Mistakes{RenewsOnCallersContext: true}),
		},
		{
			Name: "extend-adds-up", TwinOf: "reference",
			About: "an extend adds the TTL to what is left: a holder that dies keeps the lock for many",
			New:   with(reference.New, reference.Mistakes{AddsUp: true}),
		},
		{
			Name: "failed-extend-deletes", TwinOf: "reference",
			About: "an extend that failed is cleaned up like an acquire: the holder's own key is deleted",
			New:   with(reference.New, reference.Mistakes{FailedExtendDeletes: true}),
		},
		{
			Name: "few-renewals", TwinOf: "reference",
			About: "a lease is renewed four times and then no more, however long the work takes",
			New:   with(reference.New, reference.Mistakes{FewRenewals: true}),
		},
	}
}

// leases are mistakes about the end of one.
func leases() []Mutant {
	return []Mutant{
		{
			Name: "flag-never-expires", TwinOf: "reference",
			About: "the holder is told that it holds the lock until a renewal is refused, however long none gets through",
			New:   with(reference.New, reference.Mistakes{FlagOnly: true}),
		},
		{
			Name: "refusal-is-an-error", TwinOf: "reference",
			About: "a renewal that is refused is tried again like one that failed: the holder is told only when its lease would have ended",
			New:   with(reference.New, reference.Mistakes{RefusalIsAnError: true}),
		},
		{
			Name: "renewed-after-loss", TwinOf: "reference",
			About: "the holder is told of a loss at the first error, and the renewal goes on: nobody has the lock, for ever",
			New:   with(reference.New, reference.Mistakes{RenewsAfterLoss: true}),
		},
		{
			Name: "loss-waits-for-reader", TwinOf: "reference",
			About: "the loss notice waits for somebody to take it, and release waits for the notice",
			New:   with(reference.New, reference.Mistakes{LossWaitsForReader: true}),
		},
	}
}
