// Package reference is impl/reference with one mistake at a time. The steps with a mistake
// stand here, whole; all others are the lock's own, copied into twin_*.go.
package reference

import (
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes are classic mistakes that can be switched on, one at a time, to see
// that the harness catches them. The zero value makes none.
type Mistakes struct {
	// ExtendBySet lengthens by writing the key anew, whoever has it now.
	ExtendBySet bool
	// ExtendByBarePExpire lengthens without asking whose key it is.
	ExtendByBarePExpire bool
	// ExtendBySetNX makes a key that is gone again, although others may have
	// had the lock in between.
	ExtendBySetNX bool
	// RenewalStopsAtFirstError gives up though the lease has time left.
	RenewalStopsAtFirstError bool
	// RenewerNotJoined releases without stopping the renewer; it ends when a
	// renewal is refused.
	RenewerNotJoined bool
	// CleanUpOnCallersContext cleans up after a failed acquire on the context
	// whose end was the failure.
	CleanUpOnCallersContext bool
	// ServersClock reads the end of the lease off the server's wall clock, which
	// can be set.
	ServersClock bool
	// IdentifierPerObject gives every acquisition of one object the same name.
	IdentifierPerObject bool
	// DriftAdded adds the allowance for drift to the validity instead of taking
	// it off.
	DriftAdded bool
	// UntilFromReply counts the lease from the reply, not from the request.
	UntilFromReply bool
	// ElapsedInOtherUnit takes a third of the time that has passed for all of it.
	ElapsedInOtherUnit bool
	// FlagOnly tells its holder that the lease goes on until a renewal is
	// refused.
	FlagOnly bool
	// KeepsLateGrant does not undo a grant that came too late to be used.
	KeepsLateGrant bool
	// NoCleanUp undoes nothing that a failed acquire may have left.
	NoCleanUp bool
	// RenewsNoMore renews no later lease of the same object after one error.
	RenewsNoMore bool
	// RenewsAfterLoss tells the loss at the first error and goes on renewing, also
	// after a release that says that nothing is held.
	RenewsAfterLoss bool
	// LossWaitsForReader sends the loss notice to somebody who must be there to
	// take it; nothing goes on until then.
	LossWaitsForReader bool
	// ReleaseTriesOnce leaves the key where its one request was lost.
	ReleaseTriesOnce bool
	// RefusedExtendIsYes compares the reply with a 0 of another type.
	RefusedExtendIsYes bool
	// AddsUp lengthens a lease by the TTL and not to it.
	AddsUp bool
	// FailedExtendDeletes cleans up after an extend that failed, as after an
	// acquire.
	FailedExtendDeletes bool
	// FewRenewals renews a lease four times and then no more.
	FewRenewals bool
	// GrantsOnDoubt takes an unknown outcome of acquire for a yes.
	GrantsOnDoubt bool
	// TimeOfDay measures the lease by the client's wall clock, which can be set.
	TimeOfDay bool
	// RefusalIsAnError takes a refused renewal for one that may succeed next time.
	RefusalIsAnError bool
}

type mutant struct {
	wrong Mistakes
	id    string           // for Mistakes.IdentifierPerObject
	now   func() time.Time // for Mistakes.TimeOfDay
	skew  atomic.Int64     // of that clock when the lease was last confirmed
	dead  atomic.Bool      // for Mistakes.RenewsNoMore
}

// New builds the lock with its mistakes.
func New(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	lock, err := twinNew(env)
	if err != nil {
		return nil, err
	}
	l := lock.(*Lock)
	l.wrong, l.now = wrong, env.WallClock
	l.id = impl.NewIdentifier()
	return l, nil
}
