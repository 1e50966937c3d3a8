package typical

import (
	"context"

	"github.com/holdfast-io/holdfast"
)

// onceLock is a sound fixedLock whose leases allow only one call of Release.
type onceLock struct {
	*fixedLock
	// again is what a further call does.
	again func() error
}

func (l onceLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := l.fixedLock.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return &onceLease{Lease: lease, again: l.again}, nil
}

type onceLease struct {
	holdfast.Lease
	again  func() error
	called bool
}

func (s *onceLease) Release(ctx context.Context) error {
	if s.called {
		return s.again()
	}
	s.called = true
	return s.Lease.Release(ctx)
}
