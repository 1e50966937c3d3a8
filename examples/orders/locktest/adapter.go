// Package locktest adapts the orders lock to holdfast. The tests and cmd/locks
// import it; production code does not.
package locktest

import (
	"context"
	"errors"
	"fmt"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"

	"example.com/orders"
)

// Orders configures the lock for go test and for the command line.
var Orders = holdfast.Config{Name: "orders", New: New}

type locker interface {
	Lock(ctx context.Context) (token string, err error)
	Unlock(ctx context.Context, token string) error
}

// adapter implements holdfast.Lock, and translates the locker's errors.
type adapter struct {
	client *redis.Client
	locker locker
}

// New builds the lock for one client of a run.
func New(env holdfast.Env) (holdfast.Lock, error) {
	client := redis.NewClient(env.Nodes[0].Options())
	return &adapter{client: client, locker: orders.NewLocker(client, env.Name, env.TTL)}, nil
}

// NewBuggy is like New, for the lock with a deliberate bug.
func NewBuggy(env holdfast.Env) (holdfast.Lock, error) {
	client := redis.NewClient(env.Nodes[0].Options())
	return &adapter{client: client, locker: orders.BuggyLocker{Locker: orders.NewLocker(client, env.Name, env.TTL)}}, nil
}

func (a *adapter) Acquire(ctx context.Context) (holdfast.Lease, error) {
	token, err := a.locker.Lock(ctx)
	if errors.Is(err, orders.ErrTaken) {
		return nil, fmt.Errorf("%w: %w", holdfast.ErrNotObtained, err)
	}
	if err != nil {
		return nil, err
	}
	return &lease{locker: a.locker, token: token}, nil
}

func (a *adapter) Close() error { return a.client.Close() }

type lease struct {
	locker locker
	token  string
}

func (l *lease) Release(ctx context.Context) error {
	err := l.locker.Unlock(ctx, l.token)
	if errors.Is(err, orders.ErrGone) {
		return fmt.Errorf("%w: %w", holdfast.ErrNotHeld, err)
	}
	return err
}
