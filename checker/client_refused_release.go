package checker

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
)

// NoButHeld is a release that reported "not held" during its lease, and left the lock taken.
const NoButHeld = "no-but-held"

// refusedReleases finds the releases on another store than Redis that wrongly report "not held". On Redis, the
// commands show what such a release did.
//
//	0     c1 writes its row, and is granted the lock
//	0.06  c1 abandons a renewal, which still changes the row's version
//	0.1   c1's release finds no row with the version that it knows     <- no-but-held
//	10    c2 takes the row over
func (f evidence) refusedReleases() (found []Found) {
	h := &f.History.Header
	if !h.IsOnOtherStore() || f.Slack() > 0 || h.MinHold > 0 || h.OtherTTL || h.TTL < minUsefulTTL {
		return nil
	}
	for _, c := range f.lockCalls() {
		isRefused := c.F == history.Release && c.Type == history.Fail && c.Code == notHeld
		if !isRefused || c.Retried || c.invoke != c.hold.ReleaseIndex || !f.wasStillHeld(c) {
			continue
		}
		kind, effect := EarlyNo, f.leftTaken(c)
		if effect != "" {
			kind = NoButHeld
		}
		found = append(found, f.wrongAnswer(kind, c,
			"%s's release of %s reported at %s that nothing was held, %s after the grant and within the lease%s.",
			c.Client, f.TheLock(c.Lock), f.At(c.To), f.Long(c.To-c.hold.Done), effect))
	}
	return found
}

// wasStillHeld reports whether a release came during its lease, and no fault can have made the lock doubt that.
func (f evidence) wasStillHeld(c lockCall) bool {
	a, ttl := c.hold, int64(f.History.Header.TTL)
	delay := f.CostIn(a.Invoked-ttl, c.To, func(x *facts.Fault) bool { return f.Concerns(x, a.Client) })
	isRival := func(b *facts.Acquisition) bool {
		return b != a && b.Held() && b.Lock == a.Lock && b.Done > a.Done && b.Done < c.From && !f.Together(a, b)
	}
	if delay > ttl/10 || a.Gone <= c.To || f.reportedEnd(a) <= c.To {
		return false
	}
	claim := a.Claim
	if claim == nil {
		isTakenOver := f.Permits() == 0 && slices.ContainsFunc(f.Acquisitions, isRival)
		return c.To+ttl/10 < a.LeaseEnd && !isTakenOver
	}
	wasJustRenewed := f.History.Header.Has("renews") && slices.ContainsFunc(claim.Writes, func(i int) bool {
		return i < c.invoke && f.History.Events[i].T > c.To-ttl/2
	})
	return claim.To > c.To && (claim.HasSession || wasJustRenewed) || claim.To >= c.From && c.To+ttl/10 < a.LeaseEnd
}

// leftTaken describes the evidence that a release has left the lock taken for a quarter of the TTL, or returns "".
// A release may free a row by changing it, so a row that it has written proves nothing without a waiter.
func (f evidence) leftTaken(c lockCall) string {
	claim, until := c.hold.Claim, c.To+int64(f.History.Header.TTL)/orphanGrace
	if until > f.End || claim != nil && claim.To < until {
		return ""
	}
	if claim != nil && claim.Writes[len(claim.Writes)-1] < c.invoke {
		return fmt.Sprintf(", but %s was still there %s later", claim.Key, f.Long(min(claim.To, f.End)-c.To))
	}
	var waiter *facts.Acquisition
	for _, b := range f.Acquisitions {
		switch {
		case b == c.hold || b.Lock != c.Lock:
		case b.Held() && b.Done < until && b.OverBy() > c.From:
			return ""
		case waiter == nil && b.Invoked < until && b.Done >= until && !f.isSlowedDown(b, until):
			waiter = b
		}
	}
	if waiter == nil || waiter.Invoked > c.To && waiter.Done-waiter.Invoked < until-c.To {
		return ""
	}
	return fmt.Sprintf(", and %s was still waiting for the lock %s later", waiter.Client, f.Long(waiter.Done-c.To))
}

// isSlowedDown reports whether faults can account for much of an acquire's wait up to a time.
func (f evidence) isSlowedDown(a *facts.Acquisition, until int64) bool {
	delay := f.CostIn(a.Invoked, until, func(x *facts.Fault) bool { return f.Concerns(x, a.Client) })
	return delay > int64(f.History.Header.TTL)/10
}
