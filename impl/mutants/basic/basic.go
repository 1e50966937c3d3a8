// Package basic is impl/basic with selectable bugs. The buggy steps are here; the others are
// copied from that package into twin_*.go.
package basic

import (
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes selects classic bugs for the harness to detect. The zero value selects none.
type Mistakes struct {
	// ReleaseWithoutOwnerCheck deletes the key whoever wrote it.
	ReleaseWithoutOwnerCheck bool
	// ReleaseGetThenDel compares and deletes in two commands; between them the
	// key may expire and become another's.
	ReleaseGetThenDel bool
	// NoTTL sets the key forever: a holder that dies keeps it.
	NoTTL bool
	// ExpireSeparately sets the key and its TTL in two commands; a holder that dies between them
	// keeps it forever.
	ExpireSeparately bool
	// WholeSecondTTL cuts the TTL to whole seconds, at least one: 1.5 s
	// becomes 1 s.
	WholeSecondTTL bool
	// ZeroTTL gives the key a TTL of 0, as a conversion to a larger unit does to
	// a short one: Redis deletes the key and says that it set the TTL.
	ZeroTTL bool
	// BlindRetry sends SET NX once more after an error and takes a key that
	// is there by then for its own, without asking whose it is.
	BlindRetry bool
	// FixedIdentifier gives every client the same value.
	FixedIdentifier bool
	// IdentifierByPrefix compares only the client's part of the value,
	// and clients share it.
	IdentifierByPrefix bool
	// ReleaseByExpiry appends the expiry time to the identifier, and deletes any key that expires no
	// sooner than its own would have.
	ReleaseByExpiry bool
	// ReleaseOfAnotherKey deletes a key without the prefix under which the lock
	// was taken: its own stays.
	ReleaseOfAnotherKey bool
	// ReleaseJudgedByExistence deletes its key, then asks whether there is one,
	// and says "not held" if there is: it may be the next holder's.
	ReleaseJudgedByExistence bool
	// RefusedReleaseIsYes compares the reply with a 0 of the wrong type, so it always reports success.
	RefusedReleaseIsYes bool
	// WrongUnit sends the TTL's nanoseconds where milliseconds belong.
	WrongUnit bool
	// GetSet keeps the moment of expiry in the value and takes over an expired
	// key with GETSET, which overwrites that of a faster one.
	GetSet bool
	// FailOpen treats an error as "nobody holds it" and goes on.
	FailOpen bool
	// ErrorIsRefusal treats an error as "somebody holds it".
	ErrorIsRefusal bool
	// LocalHoldStays also records its hold in the client, and clears that only if the server confirms
	// the release.
	LocalHoldStays bool
	// DataKey uses the key under which the application keeps its data.
	DataKey bool
	// LeaksSlots frees a slot of the client's concurrency limit only after a grant.
	LeaksSlots bool
	// LooksFirst asks whether there is a key, and then sets it.
	LooksFirst bool
	// WaitersProlong sets the TTL with every try, also with one that is refused.
	WaitersProlong bool
	// RefusedDeletes cleans up after an acquire that was refused as after one
	// that was granted.
	RefusedDeletes bool
	// NoEvalFallback sends EVALSHA and never EVAL, having loaded the script
	// once at its first release.
	NoEvalFallback bool
}

// mutant holds the fields that the copy adds to the lock.
type mutant struct {
	wrong    Mistakes
	now      func() time.Time // for those that write the time of day
	loadOnce sync.Once        // for Mistakes.NoEvalFallback
	held     atomic.Bool      // for Mistakes.LocalHoldStays
	slots    chan struct{}    // for Mistakes.LeaksSlots
}

// New builds the lock with the selected bugs.
func New(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	l, err := build(env)
	if err != nil {
		return nil, err
	}
	l.wrong, l.now = wrong, env.WallClock
	switch {
	case wrong.WholeSecondTTL:
		l.ttl = max(l.ttl.Truncate(time.Second), time.Second)
	case wrong.FixedIdentifier:
		l.id = "locked"
	case wrong.IdentifierByPrefix:
		l.id = sharedPrefix + l.id
	case wrong.DataKey:
		_, l.key, _ = strings.Cut(l.key, ":")
	case wrong.LeaksSlots:
		l.slots = make(chan struct{}, slotLimit)
	}
	return l, nil
}

const (
	// sharedPrefix is what IdentifierByPrefix compares.
	sharedPrefix = "worker-"
	// slotLimit is how many calls a client with LeaksSlots makes at a time.
	slotLimit = 10
)
