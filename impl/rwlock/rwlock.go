// Package rwlock implements a read-write lock: a hash with one reader count and one TTL, and a
// string for the writer.
//
// It is a port of a commonly copied design, weaknesses included, and not a recommendation.
//
// Weaknesses, with the scenarios that demonstrate them; the package's tests cover all:
//
//   - Readers are anonymous. A reader whose lease has expired decrements another's count when
//     it releases, and a writer enters while that other reader holds the lock
//     (reader-outlives-lease): A acquires for reading, its TTL expires, B acquires for
//     reading, A's release drops the count to 0 and deletes the key, and C acquires for
//     writing while B reads.
//   - All readers share one TTL. Each new reader extends the counts of crashed readers, and no
//     writer enters while readers keep arriving.
//   - The writer sets its key first and checks for readers in a second step. During that
//     check, readers are refused although nobody is writing; if the writer crashes in between,
//     they are refused for a TTL. A writer that is paused in between finds no readers and does
//     not notice that its own key has expired.
//   - go-redis retries a read acquire whose reply was lost, so the reader is counted twice and
//     releases once.
//   - Like basic, it reports neither loss nor expiry, has no fencing token, does not measure
//     the duration of acquire, and depends on one node's memory and clock.
package rwlock

import (
	"context"
	_ "embed"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/impl"
)

// undoLimit bounds the second half of a write acquire that found readers.
const undoLimit = time.Second

//go:embed acquire_read.lua
var acquireReadSource string

//go:embed release_read.lua
var releaseReadSource string

//go:embed delete_if_mine.lua
var deleteIfMineSource string

var (
	acquireRead  = redis.NewScript(acquireReadSource)
	releaseRead  = redis.NewScript(releaseReadSource)
	deleteIfMine = redis.NewScript(deleteIfMineSource)
)

// Lock is one client's lock object. It implements [impl.RWLock].
type Lock struct {
	client  redis.UniversalClient
	node    string
	writer  string
	readers string
	ttl     time.Duration
}

// New builds the lock on the environment's first node. It fails only if [impl.Env.Check] does.
func New(env impl.Env) (impl.Lock, error) {
	if err := env.Check(); err != nil {
		return nil, err
	}
	return &Lock{
		client:  env.Nodes[0].Client(env.Nodes[0].Options()),
		node:    env.Nodes[0].Name,
		writer:  "rwlock:" + env.Name,
		readers: "rwlock_readers:" + env.Name,
		ttl:     env.TTL,
	}, nil
}

// Acquire is AcquireWrite.
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) { return l.AcquireWrite(ctx) }

// AcquireRead makes one attempt. Errors: [impl.ErrNotObtained] when there is a writer, or one
// that looks for readers; otherwise as classified by [impl.FromRedis].
func (l *Lock) AcquireRead(ctx context.Context) (impl.Lease, error) {
	count, err := l.enter(ctx)
	if err != nil {
		return nil, impl.FromRedis("acquire-read", l.node, l.readers, err)
	}
	if count == 0 {
		return nil, impl.ErrNotObtained.With("acquire-read", l.node, l.readers, nil)
	}
	return &reader{lock: l}, nil
}

// enter counts one more reader, and returns 0 if there is a writer.
func (l *Lock) enter(ctx context.Context) (int64, error) {
	return acquireRead.Run(ctx, l.client, []string{l.writer, l.readers}, l.ttl.Milliseconds()).Int64()
}

// AcquireWrite writes the writer's key, then looks for readers, and takes the key back if
// there are any. Errors: [impl.ErrNotObtained] when there is a writer or a reader; otherwise
// as classified by [impl.FromRedis].
func (l *Lock) AcquireWrite(ctx context.Context) (impl.Lease, error) {
	id := impl.NewIdentifier()
	err := l.client.Do(ctx, "SET", l.writer, id, "NX", "PX", l.ttl.Milliseconds()).Err()
	if errors.Is(err, redis.Nil) {
		return nil, impl.ErrNotObtained.With("acquire-write", l.node, l.writer, nil)
	}
	if err != nil {
		return nil, impl.FromRedis("acquire-write", l.node, l.writer, err)
	}
	reading, err := l.reading(ctx)
	if err == nil && !reading {
		return &writer{lock: l, id: id}, nil
	}
	undone := l.undo(ctx, id)
	switch {
	case err != nil:
		return nil, impl.FromRedis("acquire-write", l.node, l.readers, err)
	case undone != nil:
		// No client is writing, but the key may remain, so the error is not definite.
		return nil, impl.ErrUnknownOutcome.With("acquire-write", l.node, l.writer, undone)
	}
	return nil, impl.ErrNotObtained.With("acquire-write", l.node, l.writer, nil)
}

// reading reports whether there are readers.
func (l *Lock) reading(ctx context.Context) (bool, error) {
	there, err := l.client.Exists(ctx, l.readers).Result()
	return there > 0, err
}

// undo takes the writer's key back, also when the caller's ctx has ended.
func (l *Lock) undo(ctx context.Context, id string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoLimit)
	defer cancel()
	return deleteIfMine.Run(ctx, l.client, []string{l.writer}, id).Err()
}

// Close closes the client's connections. Leases expire after their TTL.
func (l *Lock) Close() error { return l.client.Close() }

type reader struct{ lock *Lock }

// Release counts one reader less, whichever it is. Errors: [impl.ErrNotHeld] when there are no
// readers, otherwise as classified by [impl.FromRedis].
func (s *reader) Release(ctx context.Context) error {
	l := s.lock
	done, err := releaseRead.Run(ctx, l.client, []string{l.readers}).Int64()
	if err != nil {
		return impl.FromRedis("release-read", l.node, l.readers, err)
	}
	if done == 0 {
		return impl.ErrNotHeld.With("release-read", l.node, l.readers, nil)
	}
	return nil
}

type writer struct {
	lock *Lock
	id   string
}

// Release deletes the writer's key if it carries this acquisition's identifier. Errors:
// [impl.ErrNotHeld] when it does not, otherwise as classified by [impl.FromRedis].
func (s *writer) Release(ctx context.Context) error {
	l := s.lock
	deleted, err := deleteIfMine.Run(ctx, l.client, []string{l.writer}, s.id).Int64()
	if err != nil {
		return impl.FromRedis("release-write", l.node, l.writer, err)
	}
	if deleted == 0 {
		return impl.ErrNotHeld.With("release-write", l.node, l.writer, nil)
	}
	return nil
}
