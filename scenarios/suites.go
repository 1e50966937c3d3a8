package scenarios

import (
	"slices"

	"github.com/holdfast-io/holdfast/impl"
)

// LeaseSuite names the scenarios that a careful lock on one node survives. What none can (a
// node that forgets, a node's clock that jumps, a pause before the write to a resource that checks
// nothing) is in no suite.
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

// SuiteOf is the suite that fits what a lock says of itself.
func SuiteOf(lock impl.Spec) []string {
	names := LeaseSuite()
	if lock.Quorum {
		names = QuorumSuite()
	} else if slices.Contains(lock.Abilities, impl.AbilityFence) {
		names = FencedSuite()
	}
	return append(slices.DeleteFunc(names, func(name string) bool { return Beyond(name, lock) }), Promised(lock)...)
}

// Beyond says that a scenario of a suite is about something that the lock does not offer.
func Beyond(name string, lock impl.Spec) bool {
	switch name {
	case "extend-too-late":
		return !slices.Contains(lock.Abilities, impl.AbilityExtend) && !slices.Contains(lock.Abilities, impl.AbilityExtendFor)
	case "shared-lock-object", "threads-at-once":
		return lock.OneCall
	case "client-clock-ahead":
		return !lock.WallClock
	case "client-clock-back": // a holder that is told nothing overruns without any jump
		return !lock.WallClock || !slices.Contains(lock.Abilities, impl.AbilityLost) && !slices.Contains(lock.Abilities, impl.AbilityUntil)
	}
	return false
}

// Promised names the scenarios of what a lock promises beyond a mutex.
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
