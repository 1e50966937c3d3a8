package search

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// A partition differs from a pause only if the holder goes on while its renewals hang. So only a lock that is renewed
// gets one, at a renewal. A leader is cut off from its lock alone. If its first write hung too, it could begin no
// further work, and the run would not show whether it steps down.

func partitionApplies(n *planner, p point, _ length) bool {
	return p.isFirstRenewal() && !p.leads() && n.delay(p, long) <= n.workload().longestPause
}

func lockPartitionApplies(n *planner, p point, _ length) bool {
	return p.isFirstRenewal() && p.leads() && lockPartitionDuration(n, p, long) <= n.workload().longestPause
}

// isFirstRenewal selects the first of a holder's equal renewals. After a later one, the run may end too soon.
func (p point) isFirstRenewal() bool { return p.renews() && !p.repeatsClass }

func (p point) leads() bool { return p.LockOf(p.hold()).IsLeadership() }

// lockPartitionDuration outlasts the lease and the work, and lasts until the leader's first work that would be a bug.
func lockPartitionDuration(n *planner, p point, _ length) time.Duration {
	from := p.request().At
	length := p.lease() * 5 / 2
	if work, ok := p.guardedWorkAfter(from + 2*p.lease()); ok {
		length = max(length, work-from+time.Second)
	}
	return max(min(length, plan.MaxDelay), n.delay(p, long)).Round(time.Millisecond)
}

// guardedWorkAfter returns when the holder first does work that needs its lock, after a time.
func (p point) guardedWorkAfter(after time.Duration) (at time.Duration, ok bool) {
	isGuarded := func(i int) bool { return p.NeedsLock(i) || p.IsWorkOfLeader(i) }
	if work, ok := p.next(func(i int) bool { return p.Events[i].At > after && isGuarded(i) }); ok {
		return work.request().At, true
	}
	return 0, false
}

// beforeLeadersRest moves the partition to a renewal after which a leader has no work for two leases, if there is one.
// Earlier work would hang if it shares a connection with the renewals, and a write that only arrives late is a design
// limit.
func beforeLeadersRest(n *planner, p point, _ length, plans []plan.Plan) []plan.Plan {
	h := p.hold()
	for i := p.event; i < len(p.Events); i++ {
		renewal := p.at(i)
		if renewal.hold() != h || !renewal.renews() {
			continue
		}
		from := renewal.request().At
		if work, ok := renewal.guardedWorkAfter(from); ok && work > from+2*p.lease() {
			fault := renewal.fault(plan.PartitionLock)
			fault.For = lockPartitionDuration(n, renewal, long)
			return []plan.Plan{n.planAt(p, plans[0].Starts, fault)}
		}
	}
	return plans
}
