package checker

import (
	"fmt"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// Late means that a renewal came after the key had expired, although nothing delayed it.
const Late = "late"

// lengthening lists the commands that are renewals even if they find no key. A script that finds
// none may be a cleanup.
var lengthening = []string{
	"PEXPIRE", "EXPIRE", "PEXPIREAT", "EXPIREAT", "GETEX", "HPEXPIRE", "HEXPIRE", "HPEXPIREAT", "HEXPIREAT", "HGETEX",
}

// renewedLate finds a renewal that is scheduled for the end of the lease, so that every long hold
// has a gap in which another client can acquire:
//
//	0      c1 is granted the lock, TTL 10, and will renew it every 10
//	10     the key expires
//	10.001 the renewal finds nothing, and sets it anew
//
// It requires that no fault, or request delayed by one, affected the client, the node or their
// links in the last half of the lease.
func (f evidence) renewedLate(a *facts.Acquisition) (Found, bool) {
	if !a.Held() || a.Alias == "" || len(a.Lapses) == 0 {
		return Found{}, false
	}
	half, gap := int64(f.History.Header.TTL)/2, a.Lapses[0]
	from := gap.From - half - half/10
	if gap.Cause != facts.LapseExpired || gap.From < a.LeaseEnd-half/5 || from <= a.Done {
		return Found{}, false // the lease was removed or shortened
	}
	late := map[string]bool{}
	for _, s := range f.Keys.Of(a.Client, gap.Index, f.WatchEnd(a)) {
		lengthens := slices.Contains(lengthening, s.Cmd) || s.Cmd == "SET" && s.Compares
		renews := s.Owner == a.Alias || s.Owner == "" && lengthens
		if s.Key != a.Key || s.Before != "" || !s.Sure || !renews || f.calling(a.Client, s.T) || f.delayed(a.Client, s.Node, from, s.T) {
			continue
		}
		late[s.Node] = true
		if len(late) < f.Quorum() {
			continue
		}
		what := "found none"
		if s.Owner != "" {
			what = "set it anew"
		}
		return Found{Kind: Late, Ops: []int{a.DoneIndex, gap.Index, s.Index}, Roles: Roles{RoleHolder: a.DoneIndex, RoleLoss: gap.Index},
			suspects: f.Active(a.Done, s.T),
			late:     []overdue{{client: a.Client, Interval: facts.Interval{From: from, To: s.T}, by: half / 3}},
			Summary: fmt.Sprintf("%s renewed %s, granted at %s, when its key had expired: the key was gone at %s, and the renewal came at %s and %s. Nothing had kept %s from renewing it since %s.",
				a.Client, f.TheLock(a.Lock), f.At(a.Done), f.At(gap.From), f.At(s.T), what, a.Client, f.At(from))}, true
	}
	return Found{}, false
}

// calling reports whether a client had a lock call pending at t.
func (f evidence) calling(client string, t int64) bool {
	during := func(from, to int64) bool { return from <= t && t <= facts.After(to, time.Duration(f.Slack())) }
	return slices.ContainsFunc(f.AcquisitionsOf(client), func(a *facts.Acquisition) bool {
		released := a.ReleaseDone
		if a.ReleaseDoneIndex < 0 {
			released = facts.Never
		}
		return during(a.Invoked, a.Done) || a.ReleaseIndex >= 0 && during(a.ReleaseInvoked, released) || a.Extending(t, f.Slack())
	})
}
