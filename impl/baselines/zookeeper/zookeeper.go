// Package zookeeper implements the lock recipe from ZooKeeper's documentation, using
// go-zookeeper/zk: clients create sequential ephemeral nodes, and the lowest holds the lock.
// It is a baseline, a common alternative to a Redis lock.
//
// The client library's Lock type is not used: its Lock cannot be canceled, it does not expose
// its node's path (and so the czxid), and it assumes that it holds the lock when its own node
// is gone and no lower one exists. This package follows the documented recipe, with the unique
// name that the library's CreateProtectedEphemeralSequential adds to handle lost replies. See
// "ZooKeeper Recipes and Solutions", Locks and Recoverable Errors.
//
// Details:
//
//   - Each acquisition has its own session. A session whose acquisition ended cleanly is
//     reused for the client's next one; a session in an uncertain state is closed, which
//     deletes its node.
//   - The session timeout is the TTL. The server clamps it to its own bounds, 2 to 20 ticks by
//     default, and the granted value is the one used.
//   - The fencing token is the czxid of the lock's node, the ID of the transaction that
//     created it. Nodes get the lock in creation order, once each, so the token increases with
//     every grant.
//   - The holder is notified of a loss as soon as a server reports that the session has
//     expired, and otherwise 5/6 of the session timeout after the last answered request was
//     sent. No server can notify a partitioned client, so it must keep its own timer, as
//     Curator does. The timer starts at the request because the reply may have waited while
//     the client was paused. It is a sixth shorter because followers report sessions to the
//     leader only every half tick and may crash before doing so. A lost connection alone is
//     not a loss: the session continues on the next server.
//
// Weaknesses, with the scenarios that demonstrate them:
//
//   - A holder paused past the TTL keeps working while the next client holds the lock
//     (kleppmann-gc-pause).
//   - A delayed write can overwrite the next holder's unless the resource checks the czxid
//     (delayed-write).
//   - With one server, or after trying all servers, the library waits a second before
//     reconnecting, which is long for a short TTL (crash-restart-amnesia).
//   - The library waits up to 6.7 TTL for the first reply from a server that accepts
//     connections but does not respond, so a client that connects to a stalled node loses its
//     session (node-stall).
package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/internal/sessions"
)

// LeastTTL is the shortest session timeout that the lock requests. A server's own minimum is usually
// two ticks.
const LeastTTL = 100 * time.Millisecond

// KeyPrefix precedes the lock's name. The lock is a node whose children are the holder and waiters.
const KeyPrefix = "/holdfast/"

// Lock is one client's lock object.
type Lock struct {
	env      impl.Env
	sessions *sessions.Pool[*session]
	names    []string // of the nodes
	nodes    string   // the same for messages
	dir      string
	grace    time.Duration // for clean-up after a context has ended

	close   sync.Once
	closing chan struct{}
}

// New builds the lock on all of the environment's nodes, which are the servers of one
// ensemble. It dials with the first Acquire, and fails only if [impl.Env.CheckDial] does.
func New(env impl.Env) (impl.Lock, error) {
	if err := env.CheckDial(LeastTTL); err != nil {
		return nil, err
	}
	l := &Lock{
		env:     env,
		dir:     KeyPrefix + env.Name,
		grace:   min(env.TTL/4, time.Second),
		closing: make(chan struct{}),
	}
	for _, node := range env.Nodes {
		l.names = append(l.names, node.Name)
	}
	l.nodes = strings.Join(l.names, ",")
	l.sessions = &sessions.Pool[*session]{
		Open:  l.open,
		Alive: func(s *session) bool { return !s.isGone() },
		Close: func(s *session) { s.close() },
	}
	return l, nil
}

// Drift is the fraction of the TTL that may have passed when a lock is acquired. The request that takes the lock renews
// the session, but the leader hears of it up to half a tick later.
const Drift = 1.0 / 6

// Granted opens a session and returns the timeout that the servers granted.
func Granted(ctx context.Context, env impl.Env) (time.Duration, error) {
	made, err := New(env)
	if err != nil {
		return 0, err
	}
	l := made.(*Lock)
	defer func() { _ = l.Close() }() // it never fails
	s, err := l.open(ctx)
	if err != nil {
		return 0, fmt.Errorf("request a session of %v: %w", env.TTL, err)
	}
	defer s.close()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.given, nil
}

// Acquire waits in arrival order until ctx ends. It returns [impl.ErrNotObtained] if it stopped
// waiting and its node is deleted, or if its session ended while it waited; [impl.ErrUnreachable] if
// no session could be created; and otherwise [impl.ErrUnknownOutcome]. In that case it closes the
// session, so any node is deleted within the TTL.
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	s, _, err := l.sessions.Take(ctx)
	if err != nil {
		return nil, impl.ErrUnreachable.With("acquire", l.nodes, l.dir, err)
	}
	try := &attempt{conn: s.conn, dir: l.dir, gone: s.gone, closing: l.closing}
	// The library's calls cannot be canceled, so the attempt runs in a goroutine.
	if !l.sessions.Run(ctx, l.grace, func() { err = try.run(ctx) }, func() {}) {
		l.sessions.Drop(s)
		return nil, impl.ErrUnknownOutcome.With("acquire", l.nodes, l.dir, context.Cause(ctx))
	}
	switch {
	case err == nil:
		return l.hold(s, try), nil
	case errors.Is(err, errGaveUp):
		l.sessions.Back(s)
		return nil, impl.ErrNotObtained.With("acquire", l.nodes, l.dir, context.Cause(ctx))
	}
	l.sessions.Drop(s)
	if errors.Is(err, errOwnNodeGone) || errors.Is(err, zk.ErrSessionExpired) {
		return nil, impl.ErrNotObtained.With("acquire", l.nodes, l.dir, err)
	}
	return nil, impl.ErrUnknownOutcome.With("acquire", l.nodes, l.dir, err)
}

// Close ends all sessions. Leases that were not released are lost, and end at
// once if a server can be reached.
func (l *Lock) Close() error {
	l.close.Do(func() {
		close(l.closing)
		// Nothing needs to be aborted: an attempt ends when its session is closed, and sessions
		// close by themselves or when their lease sees l.closing.
		l.sessions.End(l.grace, func() {})
	})
	return nil
}

// dial returns a dialer whose connections report their traffic to the session.
func (l *Lock) dial(s *session) zk.Dialer {
	return func(_, address string, timeout time.Duration) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		conn, err := l.env.DialNode(ctx, address)
		if err != nil {
			return nil, fmt.Errorf("dial %s: %w", address, err)
		}
		if err := s.connected(conn); err != nil {
			return nil, err
		}
		return &watched{Conn: conn, answered: s.answered, granted: s.granted}, nil
	}
}
