package facts

import (
	"slices"
	"sort"

	"github.com/holdfast-io/holdfast/core/history"
)

// The trace shows a key after each command, so a command seems to have made every change since the previous event.
// This file finds the changes that the servers have made by themselves, without an event.

// discountUnseen corrects what a client's command seems to have done to a key that may have changed unseen. Only a
// fresh lease under the client's own token is certainly its work.
func (f *Facts) discountUnseen(s *Touch, on *placeInfo) {
	if s.Client == "" || !s.Change() {
		return
	}
	if f.promotedWithout(on.steps[len(on.steps)-1], s.Index) {
		s.Before, s.Moved = "", 0
		return
	}
	isFresh := f.isFreshLease(s)
	isCopy := !isFresh && f.isCopy(s, on.key.places)
	if !isCopy && !f.isDemoted(s.Node, s.Index) && !f.rolledBack(s.Node, on.asked, s.T) {
		return
	}
	isOwnLease := OwnerOf(s.Owner) == s.Client && s.Writes() && isFresh
	switch {
	case !isOwnLease:
		s.Sure, s.Before, s.Moved = false, s.Owner, 0
	case s.Before != s.Owner:
		s.Before = ""
	}
}

// isFreshLease reports whether a step left its key with the whole TTL.
func (f *Facts) isFreshLease(s *Touch) bool {
	ttl := f.History.Header.TTL.Milliseconds()
	return max(s.PTTL-ttl, ttl-s.PTTL) <= f.expiryNoise()
}

// isCopy reports whether a step shows the token and the expiry that a client has left on another node. A
// synchronization copies keys without an event, and the sentinels may demote a node without announcing it:
//
//	0  n1 and n2 are both primaries; c1's SET runs on n2, and its key expires at 10
//	1  n1 is made a replica of n2, and loads its data
//	2  c2's script is refused on n1, where c1's key now expires at 10 too
func (f *Facts) isCopy(s *Touch, copies []*placeInfo) bool {
	if !f.OneCounts() || s.PTTL < 0 {
		return false
	}
	return slices.ContainsFunc(copies, func(other *placeInfo) bool {
		if len(other.steps) == 0 {
			return false
		}
		last := other.steps[len(other.steps)-1]
		gap := s.Clock/1e6 + s.PTTL - (last.Clock/1e6 + last.PTTL)
		isSame := last.Owner == s.Owner && max(gap, -gap) <= f.expiryNoise()
		return isSame && last.Node != s.Node && last.Client != ""
	})
}

// failoversFrom returns the position of the first failover after an event.
func (f *Facts) failoversFrom(index int) int {
	return sort.Search(len(f.failovers), func(i int) bool { return f.failovers[i].StartIndex > index })
}

// promotedWithout reports whether a node became the primary between a key's last step and an event, without reporting
// the key. It did not have the key then, whatever it had when it last was the primary:
//
//	0  c1's SET runs on n1; n2 is promoted, and n1 becomes its replica
//	1  c1 releases on n2; the trace does not show that n1 deletes the key too
//	2  n1 is promoted again, and reports no key
//	3  c2's SET runs on n1, and overwrites nothing
func (f *Facts) promotedWithout(last *Touch, index int) bool {
	return slices.ContainsFunc(f.failovers[f.failoversFrom(last.Index):f.failoversFrom(index)], func(x Fault) bool {
		// The fault is recorded after the node's report, and a real node may serve clients in between.
		return x.On[1] == last.Node && last.T < x.Start-f.Slack()
	})
}

// isDemoted reports whether a former primary may have become a replica by an event. It then follows the new primary,
// and still answers a client whose script only reads.
func (f *Facts) isDemoted(node string, index int) bool {
	for _, x := range slices.Backward(f.failovers[:f.failoversFrom(index)]) {
		if slices.Contains(x.On, node) {
			return x.On[0] == node && x.StopIndex >= 0 && x.StopIndex < index
		}
	}
	return false
}

// rolledBack reports whether a node restarted with old data in [from, to]. A key may then have an earlier owner or an
// earlier expiry again.
func (f *Facts) rolledBack(node string, from, to int64) bool {
	return f.Struck(from, to, func(x *Fault) bool {
		return x.Fault == "kill" && slices.Contains(x.On, node) && x.Keeps == history.SyncedKeys
	})
}
