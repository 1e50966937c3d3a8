package bounds

import (
	"fmt"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// whyUntried returns why the search cannot try something that the bounds list, or "".
func (l Lock) whyUntried(asked Bounds) string {
	d, applied := l.deploy(asked)
	hasFailover := asked.Failover.Lag > 0 && asked.AtOnce > 0
	// A drift that is smaller than the precision of the search could change no answer.
	hasDrift := asked.ClockRate*applied.TTL.Seconds() > precision.Seconds()
	switch {
	case hasFailover && d.topology == cluster.Postgres:
		return "a failover of PostgreSQL cannot be tried, and an asynchronous replica can lose a grant: " +
			"remove failover from the bounds only if the server has no such replica"
	case hasFailover && d.topology == cluster.Independent:
		return "a failover of a quorum lock's node cannot be tried: remove failover from the bounds, and if " +
			"the nodes have replicas, write crash: {aof: none} with the failover's downtime"
	case hasDrift && d.topology.HasLeader():
		return fmt.Sprintf("the clock rate of %s cannot be tried: remove clock-rate from the bounds, and shorten "+
			"their TTL by that share", d.topology)
	}
	return ""
}

// withhold turns the answers without harm into unknown ones, if a part of the bounds was not tried for some reason.
func (r *Result) withhold(why string) {
	r.untried = why
	for i := range r.Answers {
		if a := &r.Answers[i]; a.Verdict == NoHarmFound && why != "" {
			a.Verdict, a.Reason, a.IsUntried = Unknown, why, true
		}
	}
	r.conclude()
}
