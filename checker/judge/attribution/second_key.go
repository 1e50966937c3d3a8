package attribution

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// This file has the evidence for a lock with several keys, of which a node has lost only some. Such a lock may
// exclude others with one key, and name its owner in another.

// keysOfGrant returns the keys that a client's commands in [from, to] left on a node. Counters are no part of a hold.
func (t *Trace) keysOfGrant(client, node string, from, to int64) (keys []string) {
	for _, i := range t.within(t.commands[link{client, node}], from, to) {
		s := t.History.Events[i].Server
		if isState := s.Owner != "" || s.PTTL > 0; isState && !slices.Contains(keys, s.Key) {
			keys = append(keys, s.Key)
		}
	}
	return keys
}

// lostSecondKey returns when a node lost another key of the grant that began a stay, while the stay lasted. The loss
// counts only if a command missed the key.
func (t *Trace) lostSecondKey(a *facts.Acquisition, x *stay, before int) (at int64, ok bool) {
	if x.gone != nil {
		before = min(before, x.gone.Index)
	}
	node, granted := x.stored.Node, x.stored.T
	losses := t.within(t.losses, granted-t.Slight(), t.timeOf(before-1))
	if len(losses) == 0 {
		return 0, false
	}
	keys := t.keysOfGrant(a.Client, node, granted-t.Slight(), max(a.Done, granted))
	for _, loss := range losses {
		gone := t.History.Events[loss].Server
		isOfGrant := gone.Node == node && gone.Key != a.Key && slices.Contains(keys, gone.Key)
		if loss < before && isOfGrant && t.wasMissed(loss, x) {
			return t.timeOf(loss), true
		}
	}
	return 0, false
}

// wasMissed reports whether a client used a key after its loss, and no later than the command that ended a stay.
func (t *Trace) wasMissed(loss int, x *stay) bool {
	gone := t.History.Events[loss].Server
	_, later := facts.Split(t.Keys.ByPlace[facts.Place{Node: gone.Node, Key: gone.Key}], loss)
	next := slices.IndexFunc(later, func(s *facts.Touch) bool { return s.Client != "" })
	return next >= 0 && (x.gone == nil || later[next].T <= x.gone.T)
}

// overwrittenAfterLoss returns the evidence for a command that replaced a holder's token because the node had lost
// another key of that hold.
func (t *Trace) overwrittenAfterLoss(a *facts.Acquisition, index int) Evidence {
	x := t.absenceOn(a, t.History.Events[index].Server.Node, index+1)
	if x.fate != lost {
		return Evidence{}
	}
	return t.evidenceOf(a, []absence{x})
}

// removedAfterEarlyExpiry returns the evidence for a command that removed a holder's token because the node's clock
// had passed the end of its lease, which the lock keeps in a value or a score.
func (t *Trace) removedAfterEarlyExpiry(a *facts.Acquisition, index int) Evidence {
	x := t.absenceOn(a, t.History.Events[index].Server.Node, index+1)
	if x.fate != expiredEarly || !x.byServerAt(t.timeOf(index)) {
		return Evidence{}
	}
	return t.evidenceOf(a, []absence{x})
}

// PartialLoss describes how a node lost one of the keys of a hold before its release, and kept another.
// It returns "" if none did.
func (t *Trace) PartialLoss(a *facts.Acquisition) string {
	if !a.Held() || a.ReleaseIndex < 0 {
		return ""
	}
	for _, loss := range t.within(t.losses, a.LeaseStart, a.ReleaseInvoked) {
		gone := t.History.Events[loss].Server
		keys := t.keysOfGrant(a.Client, gone.Node, a.LeaseStart, a.Done)
		if len(keys) > 1 && slices.Contains(keys, gone.Key) {
			return fmt.Sprintf("%s lost one of %s's keys at %s", gone.Node, a.Client, t.At(t.timeOf(loss)))
		}
	}
	return ""
}
