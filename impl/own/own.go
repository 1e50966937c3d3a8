// Package own lists the locks that holdfast implements itself, with their specs. Its only
// third-party dependency is the Redis client.
//
// # Adding a lock
//
// Create a package beside impl/basic, which is the shortest one to copy, and add an impl.Spec for it to [Advanced]. A
// test verifies Abilities against the lease's methods. Set Quorum for a lock on several nodes, Drift for its allowance
// for clock drift, and WallClock if it reads the time of day only through Env.WallClock. "holdfast matrix --lock NAME"
// then runs it. The scenarios do not list the new lock yet, so every violation is unexpected.
//
// A port keeps the weaknesses of its original. List each in its package comment and in Weaknesses, with the scenario
// that shows it. Test the lock with internal/testkit/redistest in a synctest bubble.
package own

import (
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/redlock"
	"github.com/holdfast-io/holdfast/impl/reentrant"
	"github.com/holdfast-io/holdfast/impl/reference"
	"github.com/holdfast-io/holdfast/impl/service"
	"github.com/holdfast-io/holdfast/impl/watchdog"
)

// All returns the locks of [Five], their fenced variants, and the reference lock.
func All() []impl.Spec {
	return append(append(Five(), fenced()...), referenceEntry())
}

// LeaseWeaknesses returns the weaknesses of every single-node lock that reports neither loss nor expiry.
func LeaseWeaknesses() []string {
	return []string{
		"a holder paused past the TTL keeps working while the next client holds the lock (kleppmann-gc-pause)",
		"a delayed write can overwrite the next holder's (delayed-write)",
		"acquire does not measure its own duration (pause-during-acquire)",
		"a node that restarts without its data frees a held lock (crash-restart-amnesia)",
		"a promoted replica may not have the lock (failover-before-replication)",
		"a clock jump on the node frees a held lock early (kleppmann-clock-jump)",
	}
}

// renewalWeaknesses are those of the renewer that gives up.
func renewalWeaknesses() []string {
	return []string{
		"the renewer gives up at the first error although the lease has time left (renewal-blip)",
		"a node stall during one renewal stops all further renewals (node-stall)",
		"the holder is not notified when its lease is lost (partition-holder)",
	}
}

// Why a lock with a TTL is unsafe: UnsafeTold if it reports when the lease ends, UnsafeUntold if not.
const (
	UnsafeTold   = "no lock with a TTL survives a pause of its holder"
	UnsafeUntold = UnsafeTold + ", and this one does not tell when the lease ends"
)

// Five returns the five core locks: basic, reentrant, watchdog, redlock and service.
func Five() []impl.Spec {
	return []impl.Spec{Basic(), reentrantEntry(), watchdogEntry(), Redlock(), serviceEntry()}
}

// Basic returns the spec of the basic lock.
func Basic() impl.Spec {
	return impl.Spec{
		Name:      "basic",
		About:     "SET NX PX and a script that deletes the key only if the token matches",
		New:       basic.New,
		KeyPrefix: "lock:",
		WallClock: true,
		Promises: impl.Promises{
			AtomicCheckAndSet: "with Lua", Reentrant: "no", RenewsItself: "no",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "with Lua", GCPauseTolerance: "high",
		},
		Unsafe: UnsafeUntold,
		Weaknesses: append(LeaseWeaknesses(),
			"work that takes longer than the TTL continues without the lock (slow-work)",
			"a retried SET NX finds its own key and reports failure (partition-holder)",
		),
	}
}

func reentrantEntry() impl.Spec {
	return impl.Spec{
		Name:      "reentrant",
		About:     "a hash from owner to hold count, plus a local count in the client",
		New:       reentrant.New,
		KeyPrefix: "reentrant_lock:",
		WallClock: true,
		Promises: impl.Promises{
			AtomicCheckAndSet: "yes", Reentrant: "yes", RenewsItself: "no",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "yes", GCPauseTolerance: "high",
		},
		Unsafe: UnsafeUntold,
		Weaknesses: append(LeaseWeaknesses(),
			"a nested acquire after the TTL succeeds without contacting the server (slow-work)",
			"unlike this port, the original design keeps its local count after a failed release, and then always succeeds (release-fails)",
			"the hold count in Redis falls below the actual count (reentry)",
			"threads that share the lock object hold the lock at the same time (shared-lock-object)",
		),
	}
}

func watchdogEntry() impl.Spec {
	return impl.Spec{
		Name:      "watchdog",
		About:     "SET NX PX, polled until it succeeds, renewed in the background",
		New:       watchdog.New,
		KeyPrefix: "watchdog_lock:",
		WallClock: true,
		Waits:     watchdog.WaitLimit,
		Promises: impl.Promises{
			AtomicCheckAndSet: "yes", Reentrant: "yes", RenewsItself: "yes",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "yes", GCPauseTolerance: "medium",
		},
		Unsafe:     UnsafeUntold,
		Weaknesses: append(LeaseWeaknesses(), renewalWeaknesses()...),
	}
}

// Redlock returns the spec of the Redlock lock.
func Redlock() impl.Spec {
	return impl.Spec{
		Name:      "redlock",
		Retries:   true,
		About:     "votes from a majority of independent nodes, collected within the TTL",
		New:       redlock.New,
		KeyPrefix: "redlock:",
		WallClock: true,
		Quorum:    true,

		UncheckedRelease: true,
		Promises: impl.Promises{
			AtomicCheckAndSet: "on many nodes", Reentrant: "no", RenewsItself: "no",
			SurvivesNodeLoss: "yes", NeverDeletesAnothers: "yes", GCPauseTolerance: "high",
		},
		Unsafe: UnsafeUntold,
		Weaknesses: []string{
			"a holder paused past the TTL keeps working while the next client holds the lock (kleppmann-gc-pause)",
			"a delayed write can overwrite the next holder's (delayed-write)",
			"the remaining validity is not reported to the holder and has no allowance for clock drift (pause-during-acquire)",
			"a clock jump on a node frees that node's vote early (kleppmann-clock-jump)",
			"a node that restarts without its data forgets its vote (crash-restart-amnesia)",
			"nodes are asked sequentially, so one slow node uses up the validity (node-stall)",
			"a refused acquire deletes the vote of another thread that shares the object (shared-lock-object)",
		},
	}
}

func serviceEntry() impl.Spec {
	return impl.Spec{
		Name:      "service",
		Retries:   true,
		About:     "a hash of owner and hold count, a few attempts, renewed in the background",
		New:       service.New,
		KeyPrefix: "lock_service:",
		WallClock: true,
		Promises: impl.Promises{
			AtomicCheckAndSet: "yes", Reentrant: "yes", RenewsItself: "yes",
			SurvivesNodeLoss: "optional", NeverDeletesAnothers: "yes", GCPauseTolerance: "medium",
		},
		Unsafe: UnsafeUntold,
		Weaknesses: append(append(LeaseWeaknesses(), renewalWeaknesses()...),
			"the holder cannot reenter, because each acquire uses a new identifier (reentry)",
		),
	}
}

// fenced are the variants with a counter in the granting script.
func fenced() []impl.Spec {
	return []impl.Spec{
		withFence(Basic(), basic.NewFenced),
		withFence(reentrantEntry(), reentrant.NewFenced),
		withFence(watchdogEntry(), watchdog.NewFenced),
		withFence(serviceEntry(), service.NewFenced),
		withFence(Redlock(), redlock.NewFenced, "the fencing token, the largest counter in the quorum, is not monotonic (redlock-fence)"),
	}
}

func withFence(twin impl.Spec, build impl.New, weaknesses ...string) impl.Spec {
	return twin.Variant(twin.Name+"+fence", func(e *impl.Spec) {
		e.About += ", with a fencing token"
		e.New = build
		e.Abilities = []string{impl.AbilityFence}
		e.Beside = []impl.Key{{Name: "fence:", Role: impl.RoleFence}}
		e.Weaknesses = append(e.Weaknesses, weaknesses...)
	})
}

func referenceEntry() impl.Spec {
	return impl.Spec{
		Name:      "reference",
		About:     "a correct single-node lock, used as the control for false positives",
		New:       reference.New,
		KeyPrefix: "reference:",
		WallClock: true,
		Beside:    []impl.Key{{Name: "reference_fence:", Role: impl.RoleFence}},
		Abilities: []string{impl.AbilityFence, impl.AbilityExtend, impl.AbilityUntil, impl.AbilityLost},
		Drift:     reference.Drift,
		Promises: impl.Promises{
			AtomicCheckAndSet: "yes", Reentrant: "no", RenewsItself: "yes",
			SurvivesNodeLoss: "no", NeverDeletesAnothers: "yes", GCPauseTolerance: "with a guarded resource",
		},
		Weaknesses: []string{
			"only a resource that checks fencing tokens stops a delayed write (kleppmann-gc-pause)",
			"a node that restarts without its data frees a held lock (crash-restart-amnesia)",
			"a promoted replica may not have the lock (failover-before-replication)",
			"a clock jump on the node frees a held lock early (kleppmann-clock-jump)",
		},
	}
}
