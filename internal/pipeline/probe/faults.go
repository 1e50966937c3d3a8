package probe

import (
	"slices"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/scenarios"
)

// HasFaults reports whether a lock's store has all faults of a scenario. Some exist only in Redis.
func HasFaults(lock impl.Spec, s *scenarios.Scenario) bool {
	return lock.Store == "" || !slices.ContainsFunc(s.Nemesis.Missing(nil), func(a cluster.Ability) bool {
		return a == cluster.CanFlush || a == cluster.CanErrorReply || a == cluster.CanRefuseRequests
	})
}
