package etcd

import (
	"context"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"github.com/holdfast-io/holdfast/impl"
)

// lease is one acquisition.
type lease struct {
	lock    *Lock
	session *session
	mutex   *concurrency.Mutex
	fence   uint64

	lost     chan struct{}
	released chan struct{}
	once     sync.Once // closes released
}

// hold starts to watch a session that has the lock.
func (l *Lock) hold(s *session, m *concurrency.Mutex) *lease {
	h := &lease{
		lock: l, session: s, mutex: m, fence: uint64(m.Header().GetRevision()),
		lost: make(chan struct{}), released: make(chan struct{}),
	}
	l.sessions.Go(h.watch)
	return h
}

// watch reports the end of the session as a loss. The lease needs its own channel because the
// session outlives the release.
func (h *lease) watch() {
	select {
	case <-h.session.Done():
	case <-h.lock.closing: // nobody renews any more
	case <-h.released:
		return
	}
	close(h.lost)
}

// Fence returns the revision at which this acquisition was observed to hold the lock.
func (h *lease) Fence() uint64 { return h.fence }

// Lost is closed when the session has ended before the release.
func (h *lease) Lost() <-chan struct{} { return h.lost }

// Release unlocks the mutex. After an error it closes the session, which deletes the key. It returns
// [impl.ErrNotHeld] if this acquisition no longer owned the key, otherwise [impl.ErrUnknownOutcome].
func (h *lease) Release(ctx context.Context) error {
	l := h.lock
	first := false
	h.once.Do(func() { first = true; close(h.released) })
	if !first {
		return impl.ErrNotHeld.With("release", l.nodes, l.key, nil)
	}
	if !l.sessions.Alive(h.session) {
		l.sessions.Drop(h.session)
		return impl.ErrNotHeld.With("release", l.nodes, l.key, concurrency.ErrSessionExpired)
	}
	owner, err := h.isOwner(ctx)
	if err == nil && !owner {
		l.sessions.Drop(h.session)
		return impl.ErrNotHeld.With("release", l.nodes, l.key, nil)
	}
	if err == nil {
		err = h.mutex.Unlock(ctx)
	}
	if err != nil {
		l.sessions.Drop(h.session)
		return impl.ErrUnknownOutcome.With("release", l.nodes, l.key, err)
	}
	l.sessions.Back(h.session)
	return nil
}

// isOwner reports whether this acquisition owns the key. The transaction includes a read to make it
// linearizable: a member answers a bare condition from its local state, which may lack the key.
// Source: isTxnSerializable in etcd's server.
func (h *lease) isOwner(ctx context.Context) (bool, error) {
	fresh := clientv3.OpGet(h.mutex.Key(), clientv3.WithCountOnly())
	answer, err := h.lock.client.Txn(ctx).If(h.mutex.IsOwner()).Then(fresh).Commit()
	if err != nil {
		return false, err
	}
	return answer.Succeeded, nil
}
