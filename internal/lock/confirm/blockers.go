package confirm

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/facts"
)

// blockers returns the state of each key that existed while clients were asking a server for the lock in vain. It
// returns nil if they did not ask: a client that hangs, or refuses by itself, is not kept out by a key.
func blockers(f *facts.Facts, wait facts.Interval) (present []*facts.Touch) {
	hasAsked := slices.ContainsFunc(f.Acquisitions, func(a *facts.Acquisition) bool {
		isWaiting := a.Invoked <= wait.To && a.Done >= wait.From
		isKeptOut := !a.Held() || !f.IsNegligible(a.Done-a.Invoked)
		return isWaiting && isKeptOut && sentCommand(f, a)
	})
	if !hasAsked {
		return nil
	}
	for _, place := range f.Keys.Places {
		before, later := facts.SplitAt(f.Keys.ByPlace[place], wait.From)
		during, _ := facts.SplitAt(later, wait.To)
		for _, s := range slices.Concat(before[max(len(before)-1, 0):], during) {
			if s.PTTL != absentPTTL {
				present = append(present, s)
			}
		}
	}
	return present
}

// The replies of PTTL that are no duration.
const (
	endlessPTTL = -1
	absentPTTL  = -2
)

// sentCommand reports whether a server got a command of a client during its acquire.
func sentCommand(f *facts.Facts, a *facts.Acquisition) bool {
	events := f.History.Events
	for i := a.InvokeIndex; i < len(events) && events[i].T <= a.Done; i++ {
		if s := events[i].Server; s != nil && s.Client == a.Client {
			return true
		}
	}
	return false
}

// isAmong reports whether the suspected key, in its suspected state, is one of the [blockers] of a wait. Only then
// does the wait show the suspected mechanism.
func (s *suspicion) isAmong(blockers []*facts.Touch) bool {
	lacksExpiry := s.Kind == checker.NoTTL || s.Kind == checker.NoTTLKey || s.Kind == checker.LeftForEver
	return slices.ContainsFunc(blockers, func(key *facts.Touch) bool {
		isItsKey := s.command < 0 || key.Key == s.h.Events[s.command].Server.Key
		return isItsKey && (!lacksExpiry || key.PTTL == endlessPTTL)
	})
}
