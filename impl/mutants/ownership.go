package mutants

import (
	"github.com/holdfast-io/holdfast/impl/mutants/basic"
	"github.com/holdfast-io/holdfast/impl/mutants/reentrant"
	"github.com/holdfast-io/holdfast/impl/mutants/reference"
	"github.com/holdfast-io/holdfast/impl/mutants/watchdog"
)

func releases() []Mutant {
	return []Mutant{
		{
			Name: "release-without-owner-check", TwinOf: "basic",
			About: "release deletes the key without checking the owner, so a late holder frees the next holder's lock",
			New:   with(basic.New, basic.Mistakes{ReleaseWithoutOwnerCheck: true}),
		},
		{
			Name: "release-get-then-del", TwinOf: "basic",
			About: "release compares and deletes in two commands, and another client can acquire the key in between",
			New:   with(basic.New, basic.Mistakes{ReleaseGetThenDel: true}),
		},
		{
			Name: "evalsha-without-fallback", TwinOf: "basic",
			About: "release sends EVALSHA with no fallback to EVAL, so every release fails after a restart or SCRIPT FLUSH",
			New:   with(basic.New, basic.Mistakes{NoEvalFallback: true}),
		},
		{
			Name: "non-counting-reentrance", TwinOf: "reentrant",
			About: "nested holds are not counted, so the inner release frees the lock while the outer section still needs it",
			New:   with(reentrant.New, reentrant.Mistakes{DoesNotCount: true}),
		},
		{
			Name: "count-in-client-only", TwinOf: "reentrant",
			About: "the client decrements its hold count only when Redis confirms, so after a failed release every acquire succeeds locally",
			New:   with(reentrant.New, reentrant.Mistakes{CountsInClientOnly: true}),
		},
		{
			Name: "inner-hold-shortens", TwinOf: "reentrant",
			About: "an inner acquire sets its own shorter TTL, so the outer section loses the lock when that expires",
			New:   with(reentrant.New, reentrant.Mistakes{InnerShortens: true}),
		},
		{
			Name: "inner-hold-stays", TwinOf: "reentrant",
			About: "the client never decrements the count for inner holds, so after one reentry every acquire succeeds locally",
			New:   with(reentrant.New, reentrant.Mistakes{InnerCountStays: true}),
		},
		{
			Name: "cleanup-on-cancelled-context", TwinOf: "reference",
			About: "a failed acquire cleans up using the expired context that caused the failure, so the key stays for a TTL",
			New:   with(reference.New, reference.Mistakes{CleanUpOnCallersContext: true}),
		},
		{
			Name: "release-by-expiry", TwinOf: "basic",
			About: "release deletes any key that expires no sooner than its own, which includes every later holder's key",
			New:   with(basic.New, basic.Mistakes{ReleaseByExpiry: true}),
		},
		{
			Name: "release-of-another-key", TwinOf: "basic",
			About: "release omits the key prefix that acquire used, so the key stays for a TTL",
			New:   with(basic.New, basic.Mistakes{ReleaseOfAnotherKey: true}),
		},
		{
			Name: "release-tries-once", TwinOf: "reference",
			About: "a release whose request was lost is not retried, so the key stays for a TTL",
			New:   with(reference.New, reference.Mistakes{ReleaseTriesOnce: true}),
		},
		{
			Name: "local-hold-stays", TwinOf: "basic",
			About: "the client does not clear its local hold record after a rejected release, so it can never acquire again",
			New:   with(basic.New, basic.Mistakes{LocalHoldStays: true}),
		},
		{
			Name: "late-grant-kept", TwinOf: "reference",
			About: "a grant that arrives too late to use is not released, so the lock is unavailable for a TTL",
			New:   with(reference.New, reference.Mistakes{KeepsLateGrant: true}),
		},
		{
			Name: "no-clean-up", TwinOf: "reference",
			About: "a failed acquire does not clean up, so its key may stay for a TTL",
			New:   with(reference.New, reference.Mistakes{NoCleanUp: true}),
		},
	}
}

func identifiers() []Mutant {
	return []Mutant{
		{
			Name: "fixed-identifier", TwinOf: "basic",
			About: "every client writes the same token, so the owner check always passes",
			New:   with(basic.New, basic.Mistakes{FixedIdentifier: true}),
		},
		{
			Name: "identifier-by-prefix", TwinOf: "basic",
			About: "the owner check compares only a prefix that all clients share",
			New:   with(basic.New, basic.Mistakes{IdentifierByPrefix: true}),
		},
		{
			Name: "blind-retry", TwinOf: "basic",
			About: "SET NX is retried after an error, and any existing key is then assumed to be the client's own",
			New:   with(basic.New, basic.Mistakes{BlindRetry: true}),
		},
		{
			Name: "identifier-per-object", TwinOf: "reference",
			About: "all acquisitions of one object share a token, so a late release of an old one deletes a new one",
			New:   with(reference.New, reference.Mistakes{IdentifierPerObject: true}),
		},
	}
}

// steps returns the bugs that split an atomic command in two, or apply it to any client's key.
func steps() []Mutant {
	return []Mutant{
		{
			Name: "looks-then-takes", TwinOf: "basic",
			About: "acquire checks for the key and then sets it, and another client can set it in between",
			New:   with(basic.New, basic.Mistakes{LooksFirst: true}),
		},
		{
			Name: "waiters-prolong", TwinOf: "basic",
			About: "every attempt resets the TTL, so waiters keep a crashed holder's key alive",
			New:   with(basic.New, basic.Mistakes{WaitersProlong: true}),
		},
		{
			Name: "refused-acquire-deletes", TwinOf: "basic",
			About: "a refused acquire cleans up by deleting the key, which belongs to the holder",
			New:   with(basic.New, basic.Mistakes{RefusedDeletes: true}),
		},
		{
			Name: "waits-without-pause", TwinOf: "watchdog",
			About: "a waiter retries with no delay, sending thousands of commands per second",
			New:   with(watchdog.New, watchdog.Mistakes{NeverPauses: true}),
		},
	}
}

// answers returns the bugs in interpreting or reporting an outcome.
func answers() []Mutant {
	return []Mutant{
		{
			Name: "fail-open", TwinOf: "basic",
			About: `an error is treated as "the lock is free", so every client enters while the node is down`,
			New:   with(basic.New, basic.Mistakes{FailOpen: true}),
		},
		{
			Name: "error-is-not-obtained", TwinOf: "basic",
			About: `an error is treated as "the lock is held", so a key that was set stays without its owner knowing`,
			New:   with(basic.New, basic.Mistakes{ErrorIsRefusal: true}),
		},
		{
			Name: "doubt-is-yes", TwinOf: "reference",
			About: "an acquire with an unknown outcome is treated as a success",
			New:   with(reference.New, reference.Mistakes{GrantsOnDoubt: true}),
		},
		{
			Name: "refused-release-is-yes", TwinOf: "basic",
			About: "the reply to a release is misread, so release reports success although the lock was already lost",
			New:   with(basic.New, basic.Mistakes{RefusedReleaseIsYes: true}),
		},
		{
			Name: "refused-extend-is-yes", TwinOf: "reference",
			About: "the reply to an extend is misread, so extend reports success although the lock was already lost",
			New:   with(reference.New, reference.Mistakes{RefusedExtendIsYes: true}),
		},
		{
			Name: "release-judged-by-exists", TwinOf: "basic",
			About: "release checks afterwards whether the key exists, and mistakes the next holder's key for its own",
			New:   with(basic.New, basic.Mistakes{ReleaseJudgedByExistence: true}),
		},
		{
			Name: "enters-after-the-wait", TwinOf: "watchdog",
			About: "a waiter that times out proceeds without the lock",
			New:   with(watchdog.New, watchdog.Mistakes{EntersAfterTheWait: true}),
		},
		{
			Name: "cancelled-wait-is-yes", TwinOf: "watchdog",
			About: "a waiter that is canceled proceeds without the lock",
			New:   with(watchdog.New, watchdog.Mistakes{CancelledWaitIsYes: true}),
		},
		{
			Name: "gives-up-at-once", TwinOf: "watchdog",
			About: "a waiter gives up after the first refusal although it has time left",
			New:   with(watchdog.New, watchdog.Mistakes{GivesUpAtOnce: true}),
		},
		{
			Name: "sleeps-through", TwinOf: "watchdog",
			About: "a waiter misses its wake-up and sleeps for a whole TTL while the lock is free",
			New:   with(watchdog.New, watchdog.Mistakes{SleepsThrough: true}),
		},
		{
			Name: "key-is-data-key", TwinOf: "basic",
			About: "the lock uses the same key as the application's data, so the key always exists",
			New:   with(basic.New, basic.Mistakes{DataKey: true}),
		},
		{
			Name: "slots-leak", TwinOf: "basic",
			About: "each refused acquire leaks one of the client's ten slots, so soon every call hangs",
			New:   with(basic.New, basic.Mistakes{LeaksSlots: true}),
		},
	}
}
