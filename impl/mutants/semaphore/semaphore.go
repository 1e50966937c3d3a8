// Package semaphore is impl/semaphore with selectable bugs. The buggy steps are here; the
// others are copied from that package into twin_*.go.
package semaphore

import (
	"context"
	"sync"

	"github.com/holdfast-io/holdfast/impl"
)

// Options are the lock's settings, and classic bugs for the harness to detect.
type Options struct {
	// Permits is how many holders there may be; [DefaultPermits] if it is zero.
	Permits int
	// ClientTime takes the clients' wall clocks for the scores.
	ClientTime bool

	// NamelessRelease releases the oldest permit, whoever has it.
	NamelessRelease bool
	// ResetsAtStart makes all permits again with a client's first acquire.
	ResetsAtStart bool
	// OneTooMany compares the count with the limit in the wrong direction.
	OneTooMany bool
}

type mutant struct {
	wrong Options
	reset sync.Once // for Options.ResetsAtStart
}

// New builds the lock with the selected bugs.
func New(env impl.Env, o Options) (impl.Lock, error) {
	lock, err := NewWithSettings(env, Settings{Permits: o.Permits, ClientTime: o.ClientTime})
	if err != nil {
		return nil, err
	}
	l := lock.(*Lock)
	l.wrong = o
	if o.OneTooMany {
		l.permits++
	}
	return l, nil
}

// Permits is how many holders the lock says that it has.
func (l *Lock) Permits() int {
	if l.wrong.OneTooMany {
		return l.permits - 1
	}
	return l.permits
}

// Acquire with ResetsAtStart first deletes the permits of other clients.
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	if l.wrong.ResetsAtStart {
		l.reset.Do(func() { _ = l.client.Del(ctx, l.key).Err() })
	}
	return l.twinAcquire(ctx)
}

// remove with NamelessRelease takes the oldest permit.
func (l *Lock) remove(ctx context.Context, id string) (int64, error) {
	if l.wrong.NamelessRelease {
		popped, err := l.client.ZPopMin(ctx, l.key).Result()
		return int64(len(popped)), err
	}
	return l.twinRemove(ctx, id)
}
