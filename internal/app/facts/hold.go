package facts

import (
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
	Expired           // its lease ran out
	TakenOver         // by another worker that acquired the lock during the lease
	Deleted           // by another worker that freed the lock during the lease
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
	// IsPassive is true if the lease is a stored time, which no server enforces.
	IsPassive bool
	// Persists is true if the key had no TTL when it was last seen.
	Persists bool
	// ExtendedBy and ShortenedBy have the requests of other workers that have moved the hold's expiry.
	ExtendedBy, ShortenedBy []int

	// firstToken is the token with which the hold was granted, and stored is the request that has set Token.
	firstToken string
	stored     int
	// cutBy is the holder's request that has cut the key's TTL to almost nothing, or 0.
	cutBy int
	// expires is when the key ends, according to the latest access of any worker.
	expires time.Duration
	// shared is true if the key had another holder at the same time.
	shared bool
	// grants are the holds on individual servers that make up a hold of a quorum lock.
	grants []*Hold

	// stands is when the hold's record was removed or replaced. That may be after the end of a passive lease.
	stands time.Duration
	// timing and timeout describe the time that the holder has stored in a key, as in [Claim].
	timing  Timing
	timeout time.Duration
	// isEstimated is true if the key shows no time, so that a measured lease counts from the request.
	isEstimated bool
	// claim is the change that has made a claim.
	claim *change
	// isVague is true for a claim of an unknown row, which may be the row of any other hold in its table.
	isVague bool
	// mayBeFree is true if the holder's latest update of an unreported row stored no time, as a release does.
	mayBeFree bool
}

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
