package renewed

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// TestLocker passes. Renews is what the package promises: without it, a lock that lets
// its leases run out and says so would pass as well.
func TestLocker(t *testing.T) {
	needs.Slow(t, "a whole suite with its search")
	needs.AllowSkips(t, "holdfast.Test skips scenarios that prove nothing or whose findings are known")
	holdfast.TestWith(t, holdfast.Config{Suite: holdfast.SuiteAuto, FailOn: holdfast.SeverityAvailability, Renews: true, New: newAdapter})
}

// adapter fits the locker to what holdfast asks for, and says what its errors mean.
type adapter struct {
	client *redis.Client
	locker *Locker
}

func newAdapter(env holdfast.Env) (holdfast.Lock, error) {
	options := env.Nodes[0].Options()
	options.MaxRetries, options.DialerRetries, options.ContextTimeoutEnabled = -1, 1, true
	options.DialTimeout, options.ReadTimeout, options.WriteTimeout = env.TTL/10, env.TTL/10, env.TTL/10
	client := redis.NewClient(options)
	return &adapter{client: client, locker: NewLocker(client, env.Name, env.TTL)}, nil
}

func (a *adapter) Acquire(ctx context.Context) (holdfast.Lease, error) {
	l, err := a.locker.Lock(ctx)
	if errors.Is(err, ErrTaken) {
		return nil, fmt.Errorf("%w: %w", holdfast.ErrNotObtained, err)
	}
	if err != nil {
		return nil, err
	}
	return lease{l}, nil
}

func (a *adapter) Close() error { return a.client.Close() }

// lease has Until and Lost of the locker's own.
type lease struct{ *Lease }

func (l lease) Release(ctx context.Context) error {
	err := l.Unlock(ctx)
	if errors.Is(err, ErrGone) {
		return fmt.Errorf("%w: %w", holdfast.ErrNotHeld, err)
	}
	return err
}
