package attribution

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/impl"
)

// IgnoredRefusal reports whether a lock that reports losses left its holder unaware up to an event, although the
// servers had answered a quarter of a TTL earlier that its token was gone. Their loss of the key excuses only the time
// up to that answer:
//
//	0.1    the node loses c1's key
//	0.33   c1's renewal finds no key
//	1      c1 is notified, when its lease would have ended
func (t *Trace) IgnoredRefusal(holder *facts.Acquisition, loss, unaware int) bool {
	// A replica's answer proves nothing, and a command cannot be traced to one of several threads.
	isOtherThread := func(a *facts.Acquisition) bool { return a.Thread != holder.Thread }
	hasReplicas := t.History.Header.Nodes > 1 && t.Quorum() == 1
	hasThreads := slices.ContainsFunc(t.AcquisitionsOf(holder.Client), isOtherThread)
	if !t.History.Header.Has(impl.AbilityLost) || hasReplicas || hasThreads {
		return false
	}
	until := t.timeOf(unaware)
	refusals := map[string]bool{}
	for _, s := range t.Keys.Of(holder.Client, loss, unaware) {
		if s.Key != holder.Key || facts.IsError(s.Reply) || facts.Carries(s.Before, holder.Alias) {
			continue
		}
		refusals[s.Node] = true
		if t.History.Header.Nodes-len(refusals) < t.Quorum() {
			return s.T < until-t.ttl/4 && t.Hindrance(holder.Client, "", s.T, until, t.Slight()) == nil
		}
	}
	return false
}
