package typical

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
)

// watchedLock is a fixedLock whose holder watches the keyspace events of its key. When the key changes,
// the holder renews it, which shows whether the key is still its own.
type watchedLock struct{ *fixedLock }

func (l watchedLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	if err := l.client.ConfigSet(ctx, "notify-keyspace-events", "KA").Err(); err != nil {
		return nil, err
	}
	events := l.client.Subscribe(ctx, "__keyspace@0__:"+l.key)
	if _, err := events.ReceiveTimeout(ctx, l.ttl/10); err != nil {
		return nil, errors.Join(err, events.Close())
	}
	lease, err := l.fixedLock.Acquire(ctx)
	if err != nil {
		return nil, errors.Join(err, events.Close())
	}
	s := watchedLease{fixedLease: lease.(*fixedLease), events: events, stopped: make(chan struct{})}
	go s.watch(context.WithoutCancel(ctx))
	return s, nil
}

type watchedLease struct {
	*fixedLease
	events  *redis.PubSub
	stopped chan struct{}
}

func (s watchedLease) watch(ctx context.Context) {
	defer close(s.stopped)
	l := s.lock
	for {
		event, err := s.events.ReceiveMessage(ctx)
		if err != nil {
			return
		}
		if event.Payload == "expire" && l.bug != renewedOnOwnEvent { // each renewal causes this event
			continue
		}
		if renewed, _ := renewIfMine.Run(ctx, l.client, []string{l.key}, s.token, l.ttl.Milliseconds()).Bool(); !renewed {
			return
		}
	}
}

func (s watchedLease) Release(ctx context.Context) error {
	_ = s.events.Close() // a second release finds it closed
	<-s.stopped
	return s.fixedLease.Release(ctx)
}
