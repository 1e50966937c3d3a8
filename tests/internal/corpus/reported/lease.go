package reported

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl"
)

// lease is one acquisition.
type lease struct {
	lock  *lock
	token string
	who   string
	fence uint64
	conn  *redis.Client // of a lock whose owner is a connection
	asked time.Time     // when the granted request was sent

	ctx  context.Context // ends with the lease, however it ends
	stop context.CancelFunc
	loss context.Context // ends if the lease is lost
	lose context.CancelFunc

	over  atomic.Bool
	mu    sync.Mutex
	until time.Time
	alarm *time.Timer
}

func (l *lease) begin() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.until = l.asked.Add(l.lock.usable())
	if !l.lock.silent {
		l.alarm = time.AfterFunc(time.Until(l.until), l.expireIfDue)
	}
	if l.lock.renewal != nil {
		l.lock.running.Go(func() { l.lock.renewal(l) })
	}
}

// expireIfDue ends the lease if its time is up.
func (l *lease) expireIfDue() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if left := time.Until(l.until); left > 0 {
		l.alarm.Reset(left)
		return
	}
	l.end()
}

// end marks the lease as lost.
func (l *lease) end() {
	if !l.over.Swap(true) {
		l.lose()
		l.stop()
	}
}

// quit ends a lease that is released.
func (l *lease) quit() {
	l.over.Store(true)
	l.stop()
}

// confirm counts a renewal from when it was sent, if the lease has not ended.
func (l *lease) confirm(start time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.lock.silent && !time.Now().Before(l.until) {
		return false
	}
	l.until = start.Add(l.lock.usable())
	return true
}

func (l *lease) Release(ctx context.Context) error { return l.lock.release(ctx, l) }
func (l *lease) Lost() <-chan struct{}             { return l.loss.Done() }

func (l *lease) Until() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.until
}

// Views of a lease that expose only some of its methods.

func untilOnly(l *lease) holdfast.Lease {
	return struct {
		holdfast.Lease
		impl.Validity
	}{l, l}
}

func lostOnly(l *lease) holdfast.Lease {
	return struct {
		holdfast.Lease
		impl.LossNotifier
	}{l, l}
}

// extended is a lease that its holder extends.
type extended struct {
	holdfast.Lease
	impl.Validity
	l *lease
}

func (e extended) Extend(ctx context.Context) error {
	switch e.l.lock.renew(ctx, e.l) {
	case granted:
		return nil
	case refused:
		return holdfast.ErrNotHeld
	}
	return errors.New("it is not known whether the lease was lengthened")
}

// fenced is a lease with a fencing token.
type fenced struct{ *lease }

func (f fenced) Fence() uint64 { return f.fence }
