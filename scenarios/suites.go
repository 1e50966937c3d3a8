package scenarios

import (
	"slices"

	"github.com/holdfast-io/holdfast/impl"
)

// LeaseSuite returns the scenarios that a correct single-node lock passes. Scenarios that no
// such lock can pass (data loss on the node, a clock jump on the node, a pause before an
// unfenced write) are in no suite.
func LeaseSuite() []string {
	return []string{
		"calm", "slow-links", "slow-work", "partition-holder", "renewal-blip", "rough-weather", "pause-during-acquire",
		"pause-at-work", "pause-inside-release", "holder-dies", "short-patience", "node-stall", "node-refuses", "out-of-memory", "script-flush",
		"shared-lock-object", "threads-at-once", "extend-too-late", "client-clock-ahead", "client-clock-back",
	}
}

// FencedSuite is [LeaseSuite] for a lock with fencing tokens.
func FencedSuite() []string { return append(LeaseSuite(), "kleppmann-fencing") }

// QuorumSuite is [LeaseSuite] for a lock on independent nodes.
func QuorumSuite() []string {
	return []string{
		"calm", "slow-work", "partition-holder", "partition-minority", "silent-minority", "majority-down", "delayed-restart",
		"pause-during-acquire", "pause-at-work", "node-stall", "holder-dies", "short-patience", "even-nodes",
		"extend-by-minority", "extend-too-late", "client-clock-ahead", "client-clock-back",
	}
}

// SuiteOf returns the suite that matches a lock's spec.
func SuiteOf(lock impl.Spec) []string {
	names := LeaseSuite()
	if lock.Quorum {
		names = QuorumSuite()
	} else if slices.Contains(lock.Abilities, impl.AbilityFence) {
		names = FencedSuite()
	}
	return append(slices.DeleteFunc(names, func(name string) bool { return Beyond(name, lock) }), Promised(lock)...)
}

// Beyond reports whether a suite's scenario tests a feature that the lock does not offer.
func Beyond(name string, lock impl.Spec) bool {
	switch name {
	case "extend-too-late":
		return !slices.Contains(lock.Abilities, impl.AbilityExtend) && !slices.Contains(lock.Abilities, impl.AbilityExtendFor)
	case "shared-lock-object", "threads-at-once":
		return lock.OneCall
	case "client-clock-ahead":
		return !lock.WallClock
	case "client-clock-back": // without notification, a holder overruns even without a jump
		return !lock.WallClock || !slices.Contains(lock.Abilities, impl.AbilityLost) && !slices.Contains(lock.Abilities, impl.AbilityUntil)
	}
	return false
}

// Promised returns the scenarios that test what a lock promises beyond a plain mutex.
func Promised(lock impl.Spec) []string {
	switch {
	case lock.Kind == impl.KindSemaphore:
		return []string{"permits"}
	case lock.Kind == impl.KindRW:
		return []string{"readers-and-writers"}
	case lock.Fair:
		return []string{"fair-queue-impatient", "fair-queue-crashed-waiter"}
	case lock.Promises.Reentrant == "yes":
		return []string{"reentry"}
	}
	return nil
}
