// Package basic is impl/basic with one mistake at a time. The steps with a mistake
// stand here, whole; all others are the lock's own, copied into twin_*.go.
package basic

import (
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes are classic mistakes that can be switched on, one at a time, to see
// that the harness catches them. The zero value makes none.
type Mistakes struct {
	// ReleaseWithoutOwnerCheck deletes the key whoever wrote it.
	ReleaseWithoutOwnerCheck bool
	// ReleaseGetThenDel compares and deletes in two commands; between them the
	// key may expire and become another's.
	ReleaseGetThenDel bool
	// NoTTL sets the key for ever: a holder that dies keeps it.
	NoTTL bool
	// ExpireSeparately sets the key and its TTL in two commands; a holder that
	// dies between them keeps it for ever.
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
	// ReleaseByExpiry writes the moment of expiry behind the identifier, and
	// deletes a key that expires no sooner than its own would have.
	ReleaseByExpiry bool
	// ReleaseOfAnotherKey deletes a key without the prefix under which the lock
	// was taken: its own stays.
	ReleaseOfAnotherKey bool
	// ReleaseJudgedByExistence deletes its key, then asks whether there is one,
	// and says "not held" if there is: it may be the next holder's.
	ReleaseJudgedByExistence bool
	// RefusedReleaseIsYes compares the reply with a 0 of another type and says
	// yes whatever it is.
	RefusedReleaseIsYes bool
	// WrongUnit sends the TTL's nanoseconds where milliseconds belong.
	WrongUnit bool
	// GetSet keeps the moment of expiry in the value and takes over an expired
	// key with GETSET, which overwrites that of a faster one.
	GetSet bool
	// FailOpen takes an error for "nobody holds it" and goes on.
	FailOpen bool
	// ErrorIsRefusal takes an error for "somebody holds it".
	ErrorIsRefusal bool
	// LocalHoldStays notes its hold in the client too, and takes the note back
	// only when the server confirms the release.
	LocalHoldStays bool
	// DataKey uses the key under which the application keeps its data.
	DataKey bool
	// LeaksSlots gives a place of the client's own limit on calls back only
	// after a grant.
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

// mutant is what the copy of the lock has besides the lock's own fields.
type mutant struct {
	wrong    Mistakes
	now      func() time.Time // for those that write the time of day
	loadOnce sync.Once        // for Mistakes.NoEvalFallback
	held     atomic.Bool      // for Mistakes.LocalHoldStays
	slots    chan struct{}    // for Mistakes.LeaksSlots
}

// New builds the lock with its mistakes.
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
