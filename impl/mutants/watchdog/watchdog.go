// Package watchdog is impl/watchdog with selectable bugs. The buggy steps are here; the others
// are copied from that package into twin_*.go.
package watchdog

import (
	"sync/atomic"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes selects classic bugs for the harness to detect. The zero value selects none.
type Mistakes struct {
	// IntervalIsTTL renews every TTL instead of every third of it, when the
	// key has just expired.
	IntervalIsTTL bool
	// NeverStops releases without stopping the renewer. It ends only when a
	// renewal is refused; since the identifier is the object's, it finds the
	// next acquisition of the same object and renews that one too.
	NeverStops bool
	// NeverRenews has a watchdog that does nothing.
	NeverRenews bool
	// WrongUnit renews for as many seconds as milliseconds were meant.
	WrongUnit bool
	// Shrinks renews for half of what acquire asked for.
	Shrinks bool
	// NotRestartedAfterLoss starts no renewal any more once one was refused: the
	// entry of the old lease is still there.
	NotRestartedAfterLoss bool
	// RenewsWithoutOwner starts renewing after a failed acquire, so a key that the caller does not know
	// about never expires.
	RenewsWithoutOwner bool
	// StopsAfterRelease stops the renewal only when the release has worked.
	StopsAfterRelease bool
	// GivesUpAtOnce does not wait although it promises to.
	GivesUpAtOnce bool
	// SleepsThrough retries only after a whole TTL, since the wake-up that it waits for does not
	// come.
	SleepsThrough bool
	// NeverPauses retries as soon as it is refused.
	NeverPauses bool
	// RenewsOnCallersContext renews on the context of the acquire, which its
	// caller ends when it has returned.
	RenewsOnCallersContext bool
	// EntersAfterTheWait proceeds when the wait limit has passed, as if it held the lock.
	EntersAfterTheWait bool
	// CancelledWaitIsYes proceeds when its wait was cancelled, as if it held the lock.
	CancelledWaitIsYes bool
}

type mutant struct {
	wrong   Mistakes
	refused atomic.Bool // for Mistakes.NotRestartedAfterLoss
}

// New builds the lock with the selected bugs.
func New(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	lock, err := twinNew(env)
	if err != nil {
		return nil, err
	}
	l := lock.(*Lock)
	l.wrong = wrong
	switch {
	case wrong.IntervalIsTTL:
		l.interval = l.ttl
	case wrong.NeverRenews:
		l.interval = 1000 * l.ttl
	case wrong.GivesUpAtOnce:
		l.waitLimit = 0
	case wrong.SleepsThrough:
		l.pollEvery = l.ttl
	case wrong.NeverPauses:
		l.pollEvery = 0
	case wrong.EntersAfterTheWait:
		l.waitLimit = l.ttl / 2
	}
	return l, nil
}
