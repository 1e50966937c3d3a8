// Package gotest has the tests that the table of costs runs with go test.
package gotest

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/redlock"
)

var lock = holdfast.Config{New: redlock.New, SilentRelease: true}

func TestScenario(t *testing.T) {
	config := lock
	config.Scenarios, config.Seeds = []string{os.Getenv("SCENARIO")}, 1
	holdfast.TestWith(t, config)
}

func TestGate(t *testing.T) { holdfast.TestWith(t, lock) }

func TestWithin(t *testing.T) {
	config := lock
	config.Within = os.Getenv("BOUNDS")
	holdfast.ExploreWith(t, config)
}

func TestBrokenShop(t *testing.T) { holdfast.Check(t, shop(true)) }

func TestFixedShop(t *testing.T) { holdfast.Check(t, shop(false)) }

const unlock = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"

// shop is the application of docs/packages.md, which sells its last item.
func shop(releasesEarly bool) holdfast.App {
	return holdfast.App{
		Quick: true, First: true,
		Setup: func(ctx context.Context, env holdfast.AppEnv) error { return env.Redis.Set(ctx, "stock", 1, 0).Err() },
		Worker: func(ctx context.Context, env holdfast.AppEnv) error {
			db, token := env.Redis, rand.Text()
			if acquired, err := db.SetNX(ctx, "stock:lock", token, 10*time.Second).Result(); !acquired {
				return err
			}
			release := func() { db.Eval(ctx, unlock, []string{"stock:lock"}, token) }
			left, err := db.Get(ctx, "stock").Int()
			if releasesEarly {
				release()
			} else {
				defer release()
			}
			if left == 0 {
				return err
			}
			return db.MSet(ctx, "stock", left-1, "order:"+token, 1).Err()
		},
		Invariant: func(ctx context.Context, env holdfast.AppEnv) error {
			orders, err := env.Redis.Keys(ctx, "order:*").Result()
			if len(orders) > 1 {
				return errors.New("the last item was sold twice")
			}
			return err
		},
	}
}
