package typical

import (
	"context"
	"sync"

	"github.com/holdfast-io/holdfast"
)

// slotLock keeps the lease that is being renewed under its name.
type slotLock struct {
	*renewedLock

	mu   sync.Mutex
	slot *renewedLease
}

func (l *slotLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	lease, err := l.renewedLock.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.slot = lease.(*renewedLease)
	return slotLease{l.slot, l}, nil
}

// clear ends the renewal of a lease. The slot may have the next goroutine's by now.
func (l *slotLock) clear(lease *renewedLease) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.slot == lease || l.slot != nil && l.bug == slotClearedByName {
		l.slot.stop()
		l.slot = nil
	}
}

type slotLease struct {
	*renewedLease
	lock *slotLock
}

func (s slotLease) Release(ctx context.Context) error {
	defer s.lock.clear(s.renewedLease)
	return s.renewedLease.Release(ctx)
}
