package hosted

import (
	"context"
	"runtime"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/internal/lock/optional"
)

// described is what a proxy knows of the type of its object.
type described struct {
	optional.Set
	declarations map[string]runtime.Frame
}

// Declarations implements [optional.Declarer].
func (d described) Declarations() map[string]runtime.Frame { return d.declarations }

// named is the proxy of one lock in a child. A manager's child has several.
type named struct {
	described
	permits int
	lock    *lock
	// name is [request.Name].
	name string
}

// proxy returns the proxy of the lock that a reply describes.
func (l *lock) proxy(name string, r reply) named {
	return named{described: described{r.Methods, r.Declarations}, permits: r.Permits, lock: l, name: name}
}

// ForName implements [impl.Manager].
func (l *lock) ForName(name string) (impl.Lock, error) {
	r, err := l.call(context.Background(), 0, request{Verb: forName, Name: name})
	if err != nil {
		return nil, err
	}
	return l.proxy(name, r), nil
}

// Permits implements [impl.Semaphore].
func (n named) Permits() int { return n.permits }

// Acquire implements [impl.Lock].
func (n named) Acquire(ctx context.Context) (impl.Lease, error) { return n.acquire(ctx, acquire) }

// AcquireRead implements [impl.RWLock].
func (n named) AcquireRead(ctx context.Context) (impl.Lease, error) {
	return n.acquire(ctx, acquireRead)
}

// AcquireWrite implements [impl.RWLock].
func (n named) AcquireWrite(ctx context.Context) (impl.Lease, error) {
	return n.acquire(ctx, acquireWrite)
}

func (n named) acquire(ctx context.Context, v verb) (impl.Lease, error) {
	thread := cluster.ThreadOf(ctx)
	r, err := n.lock.call(ctx, thread, request{Verb: v, Name: n.name})
	if r.Lease == 0 {
		return nil, err
	}
	return &lease{described: described{r.Methods, r.Declarations}, lock: n.lock, thread: thread, number: r.Lease}, nil
}
