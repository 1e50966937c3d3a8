package typical

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/holdfast-io/holdfast"
)

// subscribedLock is a fixedLock whose waiters listen on go-redis's PubSub.Channel. It does not wait for the
// confirmation of the subscription, so the library reconnects in the background while a node is stalled.
type subscribedLock struct{ *fixedLock }

func (l subscribedLock) channel() string { return l.key + ":released" }

func (l subscribedLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	subscription := l.client.Subscribe(ctx, l.channel())
	defer subscription.Close()
	released := subscription.Channel()
	for {
		lease, err := l.fixedLock.Acquire(ctx)
		switch {
		case err == nil:
			return publishingLease{lease, l}, nil
		case l.bug == timeoutTakenForGrant && errors.Is(err, os.ErrDeadlineExceeded):
			return publishingLease{&fixedLease{lock: l.fixedLock}, l}, nil
		case !errors.Is(err, holdfast.ErrNotObtained):
			return nil, err
		}
		select {
		case <-released:
		case <-time.After(l.ttl / 7): // a message can be lost, and a holder that dies sends none
		case <-ctx.Done():
			return nil, holdfast.ErrNotObtained
		}
	}
}

type publishingLease struct {
	holdfast.Lease
	lock subscribedLock
}

func (s publishingLease) Release(ctx context.Context) error {
	if err := s.Lease.Release(ctx); err != nil {
		return err
	}
	s.lock.client.Publish(ctx, s.lock.channel(), "") // waiters also poll
	return nil
}
