package typical

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
)

// waiting is how an interruptedLock subscribes and waits.
type waiting int

const (
	onChannel waiting = iota
	inReceive
	// afterSubscribe arranges for the PubSub to be closed before it subscribes.
	afterSubscribe
)

// interruptedLock is a subscribedLock that ends a wait by closing its PubSub from context.AfterFunc.
// While a node is stalled, that Close meets a dial, a health check or another Close at the PubSub's mutex.
type interruptedLock struct {
	subscribedLock
	waits waiting
}

func (l interruptedLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	var subscription *redis.PubSub
	if l.waits == afterSubscribe {
		subscription = l.client.Subscribe(ctx)
	} else {
		subscription = l.client.Subscribe(ctx, l.channel())
	}
	defer subscription.Close()
	defer context.AfterFunc(ctx, func() { _ = subscription.Close() })()
	if l.waits == afterSubscribe {
		if err := subscription.Subscribe(ctx, l.channel()); err != nil {
			return nil, err
		}
	}
	for {
		l.wait(ctx, subscription)
		if ctx.Err() != nil && l.bug == timeoutTakenForGrant {
			return publishingLease{&fixedLease{lock: l.fixedLock}, l.subscribedLock}, nil
		}
		if ctx.Err() != nil {
			return nil, holdfast.ErrNotObtained
		}
		lease, err := l.fixedLock.Acquire(ctx)
		if err == nil {
			return publishingLease{lease, l.subscribedLock}, nil
		}
		if !errors.Is(err, holdfast.ErrNotObtained) {
			return nil, err
		}
	}
}

// wait returns when the subscription is confirmed or closed, after a message, or when it is time to poll.
func (l interruptedLock) wait(ctx context.Context, subscription *redis.PubSub) {
	poll := l.ttl / 7
	if l.waits != onChannel {
		_, _ = subscription.ReceiveTimeout(ctx, poll) // the next attempt reports a failed node
		return
	}
	select {
	case <-subscription.ChannelWithSubscriptions():
	case <-time.After(poll):
	case <-ctx.Done():
	}
}
