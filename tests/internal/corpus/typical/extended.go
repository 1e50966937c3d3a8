package typical

import (
	"context"
	"time"

	"github.com/holdfast-io/holdfast"
)

// extendedLock has no renewer: its holder extends the lease, and asks when it ends.
type extendedLock struct{ *fixedLock }

func newExtendedLock(env holdfast.Env, b bug) extendedLock {
	return extendedLock{&fixedLock{client: newImpatientClient(env), key: "orders:" + env.Name, ttl: env.TTL, bug: b}}
}

func (l extendedLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	asked := time.Now()
	lease, err := l.fixedLock.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return &extendedLease{lease.(*fixedLease), l.validUntil(asked)}, nil
}

// validUntil allows 1% for clock drift.
func (l *fixedLock) validUntil(from time.Time) time.Time { return from.Add(l.ttl - l.ttl/100) }

type extendedLease struct {
	*fixedLease
	until time.Time
}

// Until is when the lease ends unless it is extended.
func (s *extendedLease) Until() time.Time { return s.until }

// Extend starts a new TTL, unless the lease has ended before the reply.
func (s *extendedLease) Extend(ctx context.Context) error {
	l, from := s.lock, time.Now()
	extended, err := renewIfMine.Run(ctx, l.client, []string{l.key}, s.token, l.ttl.Milliseconds()).Int()
	if err != nil {
		return err
	}
	if extended == 0 || time.Now().After(s.until) {
		return holdfast.ErrNotHeld
	}
	if l.bug == extensionCountedFromReply {
		from = time.Now()
	}
	s.until = l.validUntil(from)
	return nil
}
