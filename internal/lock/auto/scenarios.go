package auto

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/harness/play"
	"github.com/holdfast-io/holdfast/internal/lock/probe"
	"github.com/holdfast-io/holdfast/scenarios"
)

// The scenarios that a correct lock passes without any finding, on one node and on a quorum.
var (
	onOneNode = []string{
		"calm", "slow-links", "slow-work", "partition-holder", "renewal-blip", "rough-weather",
		"pause-during-acquire", "pause-at-work", "pause-inside-release", "holder-dies", "short-patience",
		"node-stall", "node-refuses", "out-of-memory", "script-flush", "shared-lock-object", "threads-at-once",
		"extend-too-late", "client-clock-ahead", "client-clock-back",
	}
	onQuorum = []string{
		"calm", "slow-work", "partition-holder", "partition-minority", "silent-minority", "majority-down",
		"delayed-restart", "pause-during-acquire", "pause-at-work", "node-stall", "holder-dies", "short-patience",
		"even-nodes", "extend-by-minority", "extend-too-late", "client-clock-ahead", "client-clock-back",
	}
)

const (
	quorumThreads = "quorum-threads"
	// twoNames is the scenario for a manager. Without one, each name has its own object, which the search covers.
	twoNames = "two-names"
)

// Survivable returns the scenarios that fit a lock, without those in which every such lock has a design limit:
// data loss on its node, a clock jump there, or a pause before a write without a fencing token.
func Survivable(lock impl.Spec) []string {
	names := slices.Clone(onOneNode)
	if lock.Quorum {
		names = slices.Clone(onQuorum)
	} else if slices.Contains(lock.Abilities, impl.AbilityFence) {
		names = append(names, "kleppmann-fencing")
	}
	names = slices.DeleteFunc(names, func(name string) bool { return lacksFeature(lock, name) })
	return append(names, promised(lock)...)
}

// lacksFeature reports whether a scenario tests a feature that the lock does not offer.
func lacksFeature(lock impl.Spec, scenario string) bool {
	has := func(ability string) bool { return slices.Contains(lock.Abilities, ability) }
	switch scenario {
	case "extend-too-late":
		return !has(impl.AbilityExtend) && !has(impl.AbilityExtendFor)
	case "shared-lock-object", "threads-at-once":
		return lock.OneCall
	case "client-clock-ahead":
		return !lock.SeesClockJumps()
	case "client-clock-back": // without notification, a holder overruns even without a jump
		return !lock.SeesClockJumps() || !has(impl.AbilityLost) && !has(impl.AbilityUntil)
	}
	return false
}

// promised returns the scenarios that test what a lock promises beyond a plain mutex.
func promised(lock impl.Spec) []string {
	switch {
	case lock.Kind == impl.KindSemaphore:
		return []string{"permits"}
	case lock.Kind == impl.KindRW:
		return []string{"readers-and-writers"}
	case lock.Fair:
		return []string{"fair-queue-impatient", "fair-queue-crashed-waiter"}
	case reentrant(lock):
		return []string{"reentry"}
	}
	return nil
}

// Scenarios returns the names of the scenarios that fit a lock.
func Scenarios(lock impl.Spec) []string {
	names := Survivable(lock)
	add := func(fits bool, more ...string) {
		for _, name := range more {
			if fits && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	fenced := slices.Contains(lock.Abilities, impl.AbilityFence)
	add(!fenced && lock.Kind == impl.KindMutex, "kleppmann-gc-pause")
	add(!lock.Quorum, "release-fails", judge.SecondReleaseScenario)
	add(lock.Store != "", "reset-during-acquire", judge.ReleaseCutOffScenario)
	add(lock.Store != "" && slices.Contains(lock.Abilities, impl.AbilityRenews), "waiter-cut-off")
	isOnOneRealRedis := lock.Store == "" && lock.NeedsServers && !lock.Quorum
	add(isOnOneRealRedis && slices.Contains(lock.Abilities, impl.AbilityRenews), "one-refused-renewal")
	add(fenced, "kleppmann-fencing")
	add(lock.Quorum, "redlock-fence", "crash-restart-amnesia", "kleppmann-clock-jump")
	add(lock.Quorum && !lock.OneCall, quorumThreads)
	add(lock.IsManager, twoNames)
	add(lock.Kind == impl.KindRW && !lock.Quorum, "reader-outlives-lease")
	add(lock.Fair, "fair-queue-impatient", "fair-queue-crashed-waiter")
	add(reentrant(lock), "reentry")
	mutex := lock.Kind == impl.KindMutex
	add(mutex && lock.Topology == string(cluster.Sentinel),
		"sentinel-failover", "sentinel-split-brain", "sentinel-stalled-primary", "sentinel-demoted-primary",
		"sentinel-failover-renewal")
	add(mutex && lock.Topology == string(cluster.RedisCluster),
		"cluster-failover", "cluster-failover-forced", "cluster-slot-migration", "cluster-untagged-name")
	if lock.Store != "" {
		names = slices.DeleteFunc(names, func(name string) bool {
			s, err := scenarios.Load(name)
			return err == nil && !probe.HasFaults(lock, s) // its run reports an error
		})
	}
	return names
}

// quickScenarios returns the scenarios of the quick suite. Its directed plans stand in for most others, but none
// of them pauses between the two steps of a release, has two names, or starts threads together for the race detector.
func quickScenarios(lock impl.Spec) []string {
	further := []string{"pause-inside-release", twoNames}
	if play.HasRaceDetector {
		further = append(further, "threads-at-once", quorumThreads)
	}
	fitting := Scenarios(lock)
	further = slices.DeleteFunc(further, func(name string) bool { return !slices.Contains(fitting, name) })
	return append([]string{"calm", "slow-work", "holder-dies"}, further...)
}

func reentrant(lock impl.Spec) bool { return lock.Promises.Reentrant == "yes" }
