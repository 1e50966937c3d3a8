package facts

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Store is where a lock is kept.
type Store int

// The stores.
const (
	RedisKey     Store = iota // a key on one Redis server
	RedisQuorum               // a key on a majority of several Redis servers
	DatabaseLock              // an advisory lock or a row lock
	LeaseRow                  // a row of a table; see [Claim]
	SetMember                 // a member of a sorted set; see [Claim]
)

// Ending is how a hold ended.
type Ending int

// The endings.
const (
	StillHeld  Ending = iota
	Released          // by its holder
	Expired           // by the key's TTL, or by the time in a claim
	TakenOver         // by another worker, as with locks that keep their expiry in the value
	Deleted           // by another worker, although the key had a TTL
	Lost              // in a failover
	HandedBack        // by another worker that has got the holder's token
	Dropped           // with the idle connection that held it
)

// Hold is one worker's possession of a lock, according to the lock's store.
type Hold struct {
	Store Store
	// The location's server is empty unless the lock is on one Redis server.
	trace.Location
	Worker int
	// Acquire and End are indices of events. End is -1 unless a request ended the hold.
	Acquire, End int
	From, To     time.Duration
	Ending       Ending

	// Token is a placeholder for the value that the holder last stored in the lock's key, or "" if none is known.
	Token string
	// TTL is the length of the first lease, or 0 without an expiry.
	TTL time.Duration
	// Leases has the grant and each renewal.
	Leases []Lease
	// Persists is true if the key had no TTL when it was last seen.
	Persists bool
	// ExtendedBy and ShortenedBy have the requests of other workers that have moved the hold's expiry.
	ExtendedBy, ShortenedBy []int

	// firstToken is the token with which the hold was granted, and stored is the request that has set Token.
	firstToken string
	stored     int
	// expires is when the key ends, according to the latest access of any worker.
	expires time.Duration
	// shared is true if the key had another holder at the same time.
	shared bool
	// grants are the holds on individual servers that make up a hold of a quorum lock.
	grants []*Hold

	// claim is the change that has made a claim, and stands is when the claim was removed or replaced.
	claim  *change
	stands time.Duration
	// wasTaken is true if another worker has ended the claim.
	wasTaken bool
	// isVague is true for a claim of an unknown row, which may be the row of any other hold in its table.
	isVague bool
	// mayBeFree is true if the holder's latest update of an unreported row stored no time, as a release does.
	mayBeFree bool
}

// Lease is a grant or a renewal.
type Lease struct{ From, To time.Duration }

// SameLock reports whether two holds are of the same lock.
func (h *Hold) SameLock(other *Hold) bool { return h.Location == other.Location }

// Follows reports whether h is a hold of the same lock that begins after another has ended.
func (h *Hold) Follows(other *Hold) bool { return h.SameLock(other) && h.From >= other.To }

// IsFollowed reports whether any of the holds follows h.
func (h *Hold) IsFollowed(holds []*Hold) bool {
	return slices.ContainsFunc(holds, func(next *Hold) bool { return next.Follows(h) })
}

// ShareALock reports whether two lists of holds may have a lock in common.
func ShareALock(a, b []*Hold) bool {
	return slices.ContainsFunc(a, func(h *Hold) bool { return slices.ContainsFunc(b, h.mayBeSameLock) })
}

func (h *Hold) mayBeSameLock(other *Hold) bool {
	return h.SameLock(other) || (h.isVague && h.Key.Pattern == other.Key.Pattern)
}

// LastLease returns the grant or the latest renewal. The hold must have a lease.
func (h *Hold) LastLease() Lease { return h.Leases[len(h.Leases)-1] }

// IsRenewed reports whether the holder has extended its lease, other than as a part of acquiring it.
func (h *Hold) IsRenewed() bool { return len(h.Leases) > 1 && h.LastLease().From-h.From > h.TTL/10 }

// LeaseEndAt returns the end of the last lease that was granted before a time, or 0.
func (h *Hold) LeaseEndAt(at time.Duration) (end time.Duration) {
	for _, lease := range h.Leases {
		if lease.From >= at {
			break
		}
		end = lease.To
	}
	return end
}

// ExpiredEarly reports whether the key has expired well before the end of the holder's longest lease, so that
// some request must have reduced its TTL.
func (h *Hold) ExpiredEarly() bool {
	return h.Ending == Expired && h.LeaseEndAt(h.To) >= h.To+trace.BriefPause
}

// WasCutShort reports whether another worker has made the key expire early.
func (h *Hold) WasCutShort() bool { return h.ExpiredEarly() && len(h.ShortenedBy) > 0 }

// Slack returns how long the holder could be suspended at a time without losing its lease.
func (h *Hold) Slack(at time.Duration) time.Duration {
	slack := h.TTL
	for i, lease := range h.Leases {
		next := h.To
		if i+1 < len(h.Leases) {
			next = h.Leases[i+1].From
		}
		if next >= at && next != trace.Forever {
			slack = min(slack, lease.To-next)
		}
	}
	return slack
}

// lastsUntil reports whether the hold has neither ended nor run out before a time.
func (h *Hold) lastsUntil(at time.Duration) bool {
	return h.To > at && cmp.Or(h.LeaseEndAt(at), trace.Forever) > at
}

// isQuick reports whether the holder has released the lock at once.
func (h *Hold) isQuick() bool { return h.Ending == Released && h.To-h.From <= trace.NoticeableDelay }

// Action is what a request does to a hold.
type Action int

// The actions.
const (
	NoAction Action = iota
	Acquires
	AcquiresAndReleases
	Releases
	Removes        // ends another worker's hold
	GainsAMinority // gets a grant that never becomes part of a majority
)

// ActionAt returns what a request does to the first hold that it begins or ends, and that hold.
// The hold is nil for [NoAction] and [GainsAMinority].
func (f *Facts) ActionAt(event int) (Action, *Hold) {
	h := f.FindHold(func(h *Hold) bool { return h.Acquire == event || h.End == event })
	switch {
	case h == nil && slices.ContainsFunc(f.Minority, func(g *Hold) bool { return g.Acquire == event }):
		return GainsAMinority, nil
	case h == nil:
		return NoAction, nil
	case h.Acquire == h.End:
		return AcquiresAndReleases, h
	case h.Acquire == event:
		return Acquires, h
	case h.Ending == Released, h.Ending == HandedBack:
		return Releases, h
	}
	return Removes, h
}

// ChangesHold reports whether a request has any action on a hold.
func (f *Facts) ChangesHold(event int) bool {
	action, _ := f.ActionAt(event)
	return action != NoAction
}
