// Package reference is impl/reference with selectable bugs. The buggy steps are here; the
// others are copied from that package into twin_*.go.
package reference

import (
	"sync/atomic"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes selects classic bugs for the harness to detect. The zero value selects none.
type Mistakes struct {
	// ExtendBySet extends by writing the key again, whoever has it now.
	ExtendBySet bool
	// ExtendByBarePExpire extends without asking whose key it is.
	ExtendByBarePExpire bool
	// ExtendBySetNX makes a key that is gone again, although others may have
	// had the lock in between.
	ExtendBySetNX bool
	// RenewalStopsAtFirstError gives up though the lease has time left.
	RenewalStopsAtFirstError bool
	// RenewerNotJoined releases without stopping the renewer, which runs until a renewal is refused.
	RenewerNotJoined bool
	// CleanUpOnCallersContext cleans up after a failed acquire with the context whose end caused it.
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
	// ElapsedInOtherUnit counts only a third of the elapsed time.
	ElapsedInOtherUnit bool
	// FlagOnly reports that the lease is valid until a renewal is
	// refused.
	FlagOnly bool
	// KeepsLateGrant does not undo a grant that came too late to be used.
	KeepsLateGrant bool
	// NoCleanUp undoes nothing that a failed acquire may have left.
	NoCleanUp bool
	// RenewsNoMore renews no later lease of the same object after one error.
	RenewsNoMore bool
	// RenewsAfterLoss reports the loss at the first error and goes on renewing, also after a
	// release that says that nothing is held.
	RenewsAfterLoss bool
	// LossWaitsForReader blocks on the loss notification until a receiver takes it.
	LossWaitsForReader bool
	// ReleaseTriesOnce leaves the key where its one request was lost.
	ReleaseTriesOnce bool
	// RefusedExtendIsYes compares the reply with a 0 of another type.
	RefusedExtendIsYes bool
	// AddsUp extends a lease by the TTL and not to it.
	AddsUp bool
	// FailedExtendDeletes cleans up after an extend that failed, as after an
	// acquire.
	FailedExtendDeletes bool
	// FewRenewals renews a lease four times and then no more.
	FewRenewals bool
	// GrantsOnDoubt treats an unknown outcome of acquire as a grant.
	GrantsOnDoubt bool
	// TimeOfDay measures the lease by the client's wall clock, which can be set.
	TimeOfDay bool
	// RefusalIsAnError treats a refused renewal as one that may succeed next time.
	RefusalIsAnError bool
}

type mutant struct {
	wrong Mistakes
	id    string           // for Mistakes.IdentifierPerObject
	now   func() time.Time // for Mistakes.TimeOfDay
	skew  atomic.Int64     // of that clock when the lease was last confirmed
	dead  atomic.Bool      // for Mistakes.RenewsNoMore
}

// New builds the lock with the selected bugs.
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
