package checker

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// HeldTooShort is a grant within the minimum hold time of the previous one.
const HeldTooShort = "held-too-short"

// keptUntil returns the latest time until which a lock with a minimum hold time may stay taken
// after a release, or 0 if that does not apply. The lock sends the remaining time, which the
// server counts from the request's arrival:
//
//	0    c1 acquires a lock with a minimum hold time of 5
//	1    c1 releases it, and sends "expire in 4"
//	2    the request arrives: the key lasts until 6
func (f evidence) keptUntil(a *facts.Acquisition) int64 {
	minHold := f.History.Header.MinHold
	end := facts.After(a.Done, minHold)
	if minHold == 0 || !a.Held() || a.ReleaseDoneIndex < 0 || a.ReleaseInvoked >= end {
		return 0
	}
	return end + a.ReleaseDone - a.ReleaseInvoked + f.Slack() + expiryResolution
}

// expiryResolution allows for Redis counting in whole milliseconds, in nanoseconds.
const expiryResolution = 2e6

// heldTooShort finds the grants of a mutex that came within the minimum hold time of the one
// before. That time is counted from the earlier call, which is the least that it can mean.
func (f evidence) heldTooShort(lock string) []Found {
	h := &f.History.Header
	if h.MinHold == 0 || h.MinHold > h.TTL || h.Kind != "" {
		return nil
	}
	var found []Found
	holds := f.Grants()[lock]
	for i := 1; i < len(holds); i++ {
		a, b := holds[i-1], holds[i]
		end := min(facts.After(a.Invoked, h.MinHold), a.LeaseEnd) - f.Slack() - expiryResolution
		if a.ReleaseIndex < 0 || a.ReleaseInvoked > b.Done || b.Done >= min(end, b.LeaseEnd) ||
			h.Reentrant && a.Client == b.Client || f.clockError(a.Client, a.Invoked, b.Done) >= end-b.Done {
			continue
		}
		found = append(found, Found{Kind: HeldTooShort, Ops: []int{a.DoneIndex, a.ReleaseIndex, b.DoneIndex},
			Roles: Roles{RoleHolder: a.DoneIndex, RoleRival: b.DoneIndex}, suspects: f.BlameSince(b.Done, a),
			Summary: fmt.Sprintf("%s was granted %s at %s, only %s after %s had asked for it: the minimum hold time is %s.",
				b.Client, f.TheLock(a.Lock), f.At(b.Done), f.Long(b.Done-a.Invoked), a.Client, f.Long(int64(h.MinHold)))})
	}
	return found
}

// clockError returns by how much faults can have put a client's clock off in [from, to]. A lock may measure its hold
// by that clock.
func (f evidence) clockError(client string, from, to int64) int64 {
	return f.CostIn(from, to, func(x *facts.Fault) bool {
		return x.Fault == "client-clock" && slices.Contains(x.On, client)
	})
}
