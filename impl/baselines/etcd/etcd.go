// Package etcd wraps the unmodified mutex of etcd's client: Session and Mutex from
// go.etcd.io/etcd/client/v3/concurrency, used as in "etcdctl lock" and with the same timeouts.
// It is a baseline, a common alternative to a Redis lock.
//
// Details:
//
//   - Each acquisition has its own session, because a mutex admits every caller that shares
//     its session. A session whose acquisition ended cleanly is reused for the client's next
//     one.
//   - The fencing token is the revision in the mutex's header. It increases with every grant:
//     a key is observed at the revision of its grant and deleted at a later one, and the next
//     grant is observed no earlier than that. Two grants never share a key, because a key is
//     named after its session and a session in an uncertain state is not reused.
//   - The loss notification is Session.Done.
//   - Release checks that the key still belongs to this acquisition (Mutex.IsOwner) before
//     Unlock, whose nil error does not imply that.
//   - Leases are whole seconds. New rejects a TTL below one second and rounds others up. The
//     minimum lease is 1.5 election timeouts, so a server with an election timeout above 667
//     ms grants more: 2 s with etcd's defaults.
//
// Weaknesses, with the scenarios that demonstrate them:
//
//   - A holder paused past the TTL keeps working while the next client holds the lock
//     (kleppmann-gc-pause).
//   - A delayed write can overwrite the next holder's unless the resource checks the revision
//     (delayed-write).
//   - Session.Done fires up to a second after an unrenewable lease expires: the client counts
//     from the last reply and checks once a second. Before the first reply it waits 3 s
//     (partition-holder).
package etcd

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/impl/internal/sessions"
)

// LeastTTL is the shortest lease that etcd supports.
const LeastTTL = time.Second

// KeyPrefix precedes the lock's name, which is followed by a slash and the session ID.
const KeyPrefix = "holdfast/"

// The timeouts of etcdctl's global flags: dial-timeout, keepalive-time and keepalive-timeout.
const (
	dialTimeout      = 2 * time.Second
	keepAliveTime    = 2 * time.Second
	keepAliveTimeout = 6 * time.Second
)

// goneKey is the key that a mutex reports after it has deleted its own.
const goneKey = "\x00"

// Lock is one client's lock object.
type Lock struct {
	client   *clientv3.Client
	sessions *sessions.Pool[*session]
	nodes    string // for messages
	key      string
	seconds  int
	grace    time.Duration // for clean-up after a context has ended

	close   sync.Once
	closing chan struct{}
}

// session is an etcd session with the function that cancels its context.
type session struct {
	*concurrency.Session
	cancel context.CancelFunc
}

// New builds the lock on all of the environment's nodes, which are the members of one cluster.
// It dials in the background, and fails only if [impl.Env.CheckDial] does.
func New(env impl.Env) (impl.Lock, error) {
	if err := env.CheckDial(LeastTTL); err != nil {
		return nil, err
	}
	var names, endpoints []string
	for _, node := range env.Nodes {
		names = append(names, node.Name)
		endpoints = append(endpoints, "http://"+node.Name)
	}
	client, err := clientv3.New(clientv3.Config{
		Endpoints:            endpoints,
		DialTimeout:          dialTimeout,
		DialKeepAliveTime:    keepAliveTime,
		DialKeepAliveTimeout: keepAliveTimeout,
		Logger:               zap.NewNop(), // otherwise it writes every failed try to stderr
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			return env.DialNode(ctx, address)
		})},
	})
	if err != nil {
		return nil, fmt.Errorf("lock %q of client %q: %w", env.Name, env.Client, err)
	}
	l := &Lock{
		client:  client,
		nodes:   strings.Join(names, ","),
		key:     KeyPrefix + env.Name,
		seconds: int((env.TTL + time.Second - 1) / time.Second),
		grace:   min(env.TTL/4, time.Second),
		closing: make(chan struct{}),
	}
	l.sessions = &sessions.Pool[*session]{
		Open: l.open,
		Alive: func(s *session) bool {
			select {
			case <-s.Done():
				return false
			default:
				return true
			}
		},
		Close: func(s *session) {
			defer s.cancel()
			_ = s.Session.Close() // a lease that could not be revoked ends by itself
		},
	}
	return l, nil
}

// Drift returns the fraction of a TTL that may have passed when a lock is acquired, because the session is renewed in
// the background. The client renews every third of the TTL and checks every 500 ms whether that is due; a put does not
// renew. With a round trip, and rounded up, that is 0.85 of one second and 0.39 of ten.
// Source: nextKeepAlive and retryConnWait in lease.go of etcd's client.
func Drift(ttl time.Duration) float64 {
	const checkInterval, roundTrip = 500 * time.Millisecond, 10 * time.Millisecond
	ttl = max(ttl, LeastTTL)
	return math.Ceil(100*float64(ttl/3+checkInterval+roundTrip)/float64(ttl)) / 100
}

// Granted requests a lease and returns the duration that the servers granted.
func Granted(ctx context.Context, env impl.Env) (time.Duration, error) {
	made, err := New(env)
	if err != nil {
		return 0, err
	}
	l := made.(*Lock)
	defer func() { _ = l.Close() }() // the lease ends by itself
	lease, err := l.client.Grant(ctx, int64(l.seconds))
	if err != nil {
		return 0, fmt.Errorf("request a lease of %v: %w", env.TTL, err)
	}
	return time.Duration(lease.TTL) * time.Second, nil
}

// open creates a session. A session's context lasts for its whole life, so ctx can cancel it only
// during creation.
func (l *Lock) open(ctx context.Context) (*session, error) {
	own, cancel := context.WithCancel(l.client.Ctx())
	stop := context.AfterFunc(ctx, cancel)
	s, err := concurrency.NewSession(l.client, concurrency.WithTTL(l.seconds), concurrency.WithContext(own))
	if !stop() {
		err = context.Cause(ctx) // a lease that was granted meanwhile has no key and ends by its TTL
	}
	if err == nil && s == nil {
		err = errors.New("etcd gave no session")
	}
	if err != nil {
		cancel()
		return nil, err
	}
	return &session{Session: s, cancel: cancel}, nil
}

// Acquire waits in arrival order until ctx ends. It returns [impl.ErrNotObtained] if it stopped
// waiting and its key is deleted, [impl.ErrUnreachable] if no session could be created, and
// otherwise [impl.ErrUnknownOutcome]. In that case it closes the session, so any key expires
// within the TTL.
func (l *Lock) Acquire(ctx context.Context) (impl.Lease, error) {
	for {
		s, used, err := l.sessions.Take(ctx)
		if err != nil {
			return nil, impl.ErrUnreachable.With("acquire", l.nodes, l.key, err)
		}
		lease, err := l.lock(ctx, s)
		if used && errors.Is(err, rpctypes.ErrLeaseNotFound) {
			// The session expired unnoticed while idle, for example during a pause.
			continue
		}
		return lease, err
	}
}

// lock makes one attempt to lock the mutex.
func (l *Lock) lock(ctx context.Context, s *session) (impl.Lease, error) {
	m := concurrency.NewMutex(s.Session, l.key)
	var err error
	// A canceled mutex deletes its key, and blocks on that until the client is closed.
	if !l.sessions.Run(ctx, l.grace, func() { err = m.Lock(ctx) }, func() {}) {
		l.sessions.Drop(s)
		return nil, impl.ErrUnknownOutcome.With("acquire", l.nodes, l.key, context.Cause(ctx))
	}
	switch {
	case err == nil:
		return l.hold(s, m), nil
	case m.Key() == goneKey:
		l.sessions.Back(s)
		return nil, impl.ErrNotObtained.With("acquire", l.nodes, l.key, err)
	}
	l.sessions.Drop(s)
	if errors.Is(err, concurrency.ErrSessionExpired) || errors.Is(err, rpctypes.ErrLeaseNotFound) {
		return nil, impl.ErrNotObtained.With("acquire", l.nodes, l.key, err)
	}
	return nil, impl.ErrUnknownOutcome.With("acquire", l.nodes, l.key, err)
}

// Close revokes the sessions that nobody uses and closes the connections. Leases that were not
// released are lost, and expire after their TTL.
func (l *Lock) Close() error {
	var err error
	l.close.Do(func() {
		close(l.closing)
		l.sessions.End(l.grace, func() { err = l.client.Close() })
	})
	return err
}
