// Package rwlock is impl/rwlock with selectable bugs. The buggy steps are here; the others are
// copied from that package into twin_*.go.
package rwlock

import (
	"context"
	_ "embed"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

//go:embed share_first_ttl.lua
var shareFirstTTLSource string

var shareFirstTTL = redis.NewScript(shareFirstTTLSource)

// Mistakes selects classic bugs for the harness to detect. The zero value selects none.
type Mistakes struct {
	// FirstReadersTTL sets the TTL with the first reader only: all readers
	// share it, and a later one reads on when the count has expired.
	FirstReadersTTL bool
	// EntryStays leaves an entry behind when a reader goes, and lets the same
	// object read again without a look at the writer.
	EntryStays bool
	// WriterDoesNotLook ignores readers once it has set the writer's key.
	WriterDoesNotLook bool
}

type mutant struct {
	wrong Mistakes
	entry atomic.Bool // for Mistakes.EntryStays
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

// enter injects the bugs in a reader's entry.
func (l *Lock) enter(ctx context.Context) (int64, error) {
	switch {
	case l.wrong.FirstReadersTTL:
		return shareFirstTTL.Run(ctx, l.client, []string{l.writer, l.readers}, l.ttl.Milliseconds()).Int64()
	case l.wrong.EntryStays && l.entry.Swap(true):
		// It checks a writer key that never exists.
		return acquireRead.Run(ctx, l.client, []string{l.writer + ":none", l.readers}, l.ttl.Milliseconds()).Int64()
	}
	return l.twinEnter(ctx)
}

// reading with WriterDoesNotLook ignores the result.
func (l *Lock) reading(ctx context.Context) (bool, error) {
	there, err := l.twinReading(ctx)
	return there && !l.wrong.WriterDoesNotLook, err
}
