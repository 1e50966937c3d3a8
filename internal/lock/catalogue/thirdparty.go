//go:build !small

package catalogue

import (
	"slices"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redislock"
	"github.com/holdfast-io/holdfast/impl/thirdparty/redsync"
	"github.com/holdfast-io/holdfast/impl/thirdparty/rueidislock"
	"github.com/holdfast-io/holdfast/impl/thirdparty/setnx"
)

// ThirdParty returns the libraries that people use, unmodified, with the
// options that their documentation shows. Their abilities, promises and
// weaknesses are those of the library's own code.
func ThirdParty() []impl.Spec {
	return slices.Concat(redsyncs(), redislocks(), rueidislocks(), recipes())
}

func redsyncs() []impl.Spec {
	redlock := impl.Spec{
		Name:      "redsync",
		Retries:   true,
		Tokens:    true,
		About:     redsyncLibrary + " with go-redis, one pool per independent node",
		New:       redsync.New,
		KeyPrefix: "redsync:",
		Abilities: []string{impl.AbilityExtend, impl.AbilityUntil},
		Drift:     redsync.Drift,
		Quorum:    true,
		Promises: impl.Promises{
			AtomicCheckAndSet: "on many nodes", Reentrant: "no", RenewsItself: "no",
			SurvivesNodeLoss: "yes", NeverDeletesAnothers: "yes", GCPauseTolerance: "reported by Until",
		},
		Unsafe: own.UnsafeTold,
		Weaknesses: []string{
			"the holder learns that its lease has expired only if it checks Until (kleppmann-gc-pause)",
			"a delayed write can overwrite the next holder's (delayed-write)",
			"a clock jump on a node frees that node's vote early (kleppmann-clock-jump)",
			"a node that restarts without its data forgets its vote (crash-restart-amnesia)",
			"a failed Lock releases its votes using the caller's context, which may have expired (node-stall)",
		},
	}
	single := redlock.Variant("redsync-single", func(e *impl.Spec) {
		e.About = redsyncLibrary + " with go-redis on one node, as in its README"
		e.New, e.Quorum, e.TwinOf = redsync.NewSingle, false, ""
		e.Promises.AtomicCheckAndSet, e.Promises.SurvivesNodeLoss = "yes", "no"
		e.Weaknesses = append(e.Weaknesses[:2],
			"a clock jump on the node frees a held lock early (kleppmann-clock-jump)",
			"a node that restarts without its data frees a held lock (crash-restart-amnesia)",
			"a promoted replica may not have the lock (failover-before-replication)",
		)
	})
	failFast := redlock.Variant("redsync+failfast", func(e *impl.Spec) {
		e.About += ", WithFailFast"
		e.New = redsync.NewFailFast
		e.Weaknesses = append(e.Weaknesses,
			"the lock is held on only a minimal quorum of nodes, even when all are healthy (crash-restart-amnesia)")
	})
	setNX := redlock.Variant("redsync+setnx-on-extend", func(e *impl.Spec) {
		e.About += ", WithSetNXOnExtend"
		e.New = redsync.NewSetNXOnExtend
		e.Unsafe = "extend reacquires the lock after the lease has expired and reports success"
		e.Weaknesses = append(e.Weaknesses,
			"an extend after expiry succeeds although other clients may have held the lock in between (slow-work)")
	})
	return []impl.Spec{redlock, single, failFast, setNX}
}

func redislocks() []impl.Spec {
	plain := impl.Spec{
		Name:      "redislock",
		Tokens:    true,
		About:     redislockLibrary + " with go-redis and no options, as in its README",
		New:       redislock.New,
		KeyPrefix: "redislock:",
		Abilities: []string{impl.AbilityExtend, impl.AbilityExtendFor},
		Promises: impl.Promises{
			AtomicCheckAndSet: "with Lua", Reentrant: "no", RenewsItself: "no",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "yes", GCPauseTolerance: "checked with TTL",
		},
		Unsafe: own.UnsafeUntold,
		Weaknesses: append(own.LeaseWeaknesses(),
			"work that takes longer than the TTL continues without the lock (slow-work)",
			"an Obtain whose reply is lost leaves its key behind (partition-holder)",
		),
	}
	retry := plain.Variant("redislock+retry", func(e *impl.Spec) {
		e.About = redislockLibrary + " with the retry strategy of its example: every 100 ms, up to three times"
		e.New, e.Retries = redislock.NewRetrying, true
	})
	token := plain.Variant("redislock+token", func(e *impl.Spec) {
		e.About = redislockLibrary + " with one token for all acquisitions of a client"
		e.New, e.Tokens = redislock.NewWithToken, false
		e.Promises.Reentrant = "with the token"
		e.Weaknesses = append(e.Weaknesses,
			"any caller with the token is granted the lock, so two threads of a client can both hold it (calm)")
	})
	workers := plain.Variant("redislock+worker-tokens", func(e *impl.Spec) {
		e.About = redislockLibrary + " with the tokens worker-1, worker-11 and so on, one for each client"
		e.New, e.Tokens = redislock.NewWithWorkerTokens, false
		e.Unsafe = "a client whose token is a prefix of the holder's token is granted the lock"
		e.Weaknesses = append(e.Weaknesses, "worker-1 is granted the lock while worker-11 holds it (calm)")
	})
	metadata := plain.Variant("redislock+metadata", func(e *impl.Spec) {
		e.About = redislockLibrary + " with metadata appended to the random token"
		e.New, e.Tokens = redislock.NewWithMetadata, false
	})
	return []impl.Spec{plain, retry, token, workers, metadata}
}

func rueidislocks() []impl.Spec {
	noloop := impl.Spec{
		Name:      "rueidislock",
		About:     "rueidislock of " + rueidisLibrary + " with the README's options: one key, NOLOOP tracking",
		New:       rueidislock.New,
		KeyPrefix: "rueidislock:0:",
		Abilities: []string{impl.AbilityLost},
		Needs:     []string{impl.NeedClientTracking},
		// Its cancel function returns nothing.
		SilentRelease: true,
		Promises: impl.Promises{
			AtomicCheckAndSet: "with Lua", Reentrant: "no", RenewsItself: "yes",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "yes", GCPauseTolerance: "its context is canceled",
		},
		Unsafe: own.UnsafeTold,
		Weaknesses: []string{
			"a holder paused past the TTL keeps working while the next client holds the lock (kleppmann-gc-pause)",
			"a delayed write can overwrite the next holder's (delayed-write)",
			"key expiry times come from the client's wall clock (kleppmann-clock-jump)",
			"the holder is notified up to half a TTL after its key has expired (partition-holder)",
			"a node that restarts without its data frees a held lock (crash-restart-amnesia)",
			"a promoted replica may not have the lock (failover-before-replication)",
		},
	}
	loop := noloop.Variant("rueidislock+loop", func(e *impl.Spec) {
		e.About = "rueidislock of " + rueidisLibrary + ", notified of its own writes too (the library's default)"
		e.New = rueidislock.NewWithLoop
		e.Weaknesses = append(e.Weaknesses,
			"the holder is notified of each of its own extensions and immediately extends again (slow-work)")
	})
	nocache := noloop.Variant("rueidislock+nocache", func(e *impl.Spec) {
		e.About = "rueidislock of " + rueidisLibrary + " without client-side caching: waiters poll"
		e.New, e.Needs = rueidislock.NewWithoutCache, nil
		e.Weaknesses = append(e.Weaknesses,
			"a lost lease is detected only at the next renewal, half a TTL later (crash-restart-amnesia)")
	})
	return []impl.Spec{noloop, loop, nocache}
}

func recipes() []impl.Spec {
	return []impl.Spec{{
		Name:      "setnx",
		About:     "the common tutorial recipe: go-redis's SetNX and a compare-and-delete script",
		New:       setnx.New,
		KeyPrefix: "setnx:",
		Promises: impl.Promises{
			AtomicCheckAndSet: "with Lua", Reentrant: "no", RenewsItself: "no",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "with Lua", GCPauseTolerance: "not mentioned",
		},
		Unsafe: own.UnsafeUntold,
		Weaknesses: append(own.LeaseWeaknesses(),
			"work that takes longer than the TTL continues without the lock (slow-work)",
			"a retried SetNX finds its own key and reports failure (partition-holder)",
		),
	}}
}
