// Package signal is impl/signal with a selectable bug. The buggy step is here; the others are
// copied from that package into twin_*.go.
package signal

import (
	"context"

	"github.com/holdfast-io/holdfast/impl"
)

// Mistakes selects classic bugs for the harness to detect. The zero value selects none.
type Mistakes struct {
	// DeletesSignal clears the list before it waits, to be woken by no old
	// signal: the one that it needs may be there already.
	// Source: ionelmc/python-redis-lock#71.
	DeletesSignal bool
}

type mutant struct{ wrong Mistakes }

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

// wait with DeletesSignal clears the list first.
func (l *Lock) wait(ctx context.Context) error {
	if l.wrong.DeletesSignal {
		if err := l.client.Del(ctx, l.signal).Err(); err != nil {
			return err
		}
	}
	return l.twinWait(ctx)
}
