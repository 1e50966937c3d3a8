// Package pubsub is impl/pubsub with a selectable bug. The buggy step is here; the others are
// copied from that package into twin_*.go.
package pubsub

import (
	"context"
	"time"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes selects classic bugs for the harness to detect. The zero value selects none.
type Mistakes struct {
	// SubscribesLate does not retry after its SUBSCRIBE: it sleeps through a release that came in
	// between.
	SubscribesLate bool
}

type mutant struct {
	wrong Mistakes
	tries int           // of one acquire
	left  time.Duration // the remaining TTL that the last attempt returned
}

// New builds the lock with the selected bugs.
func New(env impl.Env, wrong Mistakes) (impl.Lock, error) {
	lock, err := twinNew(env)
	if err != nil {
		return nil, err
	}
	l := lock.(*Lock)
	l.wrong = wrong
	return l, nil
}

// Acquire counts its attempts in a copy of the lock.
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	this := *l
	return this.twinAcquire(ctx)
}

// try with SubscribesLate skips the attempt after SUBSCRIBE, and repeats the earlier result.
func (l *Lock) try(ctx context.Context) (impl.Lease, time.Duration, error) {
	l.tries++
	if l.wrong.SubscribesLate && l.tries == 2 {
		return nil, l.left, nil
	}
	got, left, err := l.twinTry(ctx)
	l.left = left
	return got, left, err
}
