package holdfast_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast"
)

// orderLock is a lock on one Redis: SET NX PX with a random token, and compare-and-delete.
type orderLock struct {
	*redis.Client
	env holdfast.Env
}

func newOrderLock(env holdfast.Env) (holdfast.Lock, error) {
	return orderLock{redis.NewClient(env.Nodes[0].Options()), env}, nil
}

func (l orderLock) Acquire(ctx context.Context) (holdfast.Lease, error) {
	token := rand.Text()
	ok, err := l.SetNX(ctx, "lock:"+l.env.Name, token, l.env.TTL).Result()
	if err == nil && !ok {
		err = holdfast.ErrNotObtained
	}
	return orderLease{l, token}, err
}

type orderLease struct {
	lock  orderLock
	token string
}

func (l orderLease) Release(ctx context.Context) error {
	const script = `if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`
	n, err := l.lock.Eval(ctx, script, []string{"lock:" + l.lock.env.Name}, l.token).Int()
	if err == nil && n == 0 {
		err = holdfast.ErrNotHeld
	}
	return err
}

// A complete lock. In a test, pass its constructor to [holdfast.Test]; here [holdfast.Config.Look]
// runs it in the simulator to show what the automatic suite would do with it.
func Example() {
	lock, scenarios, err := holdfast.Config{New: newOrderLock}.Look()
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println("kind:", lock.Kind)
	fmt.Println("quorum:", lock.Quorum)
	fmt.Println("runs Kleppmann's pause:", slices.Contains(scenarios, "kleppmann-gc-pause"))
	// Output:
	// kind: mutex
	// quorum: false
	// runs Kleppmann's pause: true
}

func ExampleTest() {
	// func TestOrderLock(t *testing.T)
	_ = func(t *testing.T) {
		holdfast.Test(t, holdfast.SuiteAuto, newOrderLock)
	}
}

func ExampleTestWith() {
	// func TestOrderLock(t *testing.T)
	_ = func(t *testing.T) {
		holdfast.TestWith(t, holdfast.Config{
			New:      newOrderLock,
			FailOn:   holdfast.SeverityAvailability,
			Baseline: "testdata/accepted.json",
		})
	}
}

func ExampleExplore() {
	// func TestOrderLockInDepth(t *testing.T)
	_ = func(t *testing.T) {
		holdfast.Explore(t, newOrderLock)
	}
}

func ExampleExploreWith() {
	// func TestOrderLockInDepth(t *testing.T)
	_ = func(t *testing.T) {
		holdfast.ExploreWith(t, holdfast.Config{New: newOrderLock, Exhaustive: true})
	}
}

// Three workers try to send one invoice. It must not be sent twice, whichever request fails.
func ExampleCheck() {
	sendOnce := func(ctx context.Context, env holdfast.AppEnv) error {
		ok, err := env.Redis.SetNX(ctx, "lock:invoice", rand.Text(), time.Hour).Result()
		if err != nil || !ok {
			return err
		}
		return env.Redis.SAdd(ctx, "senders", env.Worker).Err()
	}
	sentOnce := func(ctx context.Context, env holdfast.AppEnv) error {
		n, err := env.Redis.SCard(ctx, "senders").Result()
		if err == nil && n > 1 {
			err = fmt.Errorf("%d workers sent the invoice", n)
		}
		return err
	}
	// func TestInvoice(t *testing.T)
	_ = func(t *testing.T) {
		holdfast.Check(t, holdfast.App{Worker: sendOnce, Invariant: sentOnce})
	}
}

// A coupon must be redeemed once, whichever replicas get the requests.
func ExampleCheck_handler() {
	replica := func(_ context.Context, env holdfast.AppEnv) (http.Handler, error) {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !env.Redis.SetNX(r.Context(), "lock:coupon", rand.Text(), time.Hour).Val() {
				w.WriteHeader(http.StatusConflict)
				return
			}
			env.Redis.SAdd(r.Context(), "redeemers", r.FormValue("user"))
		}), nil
	}
	redeem := func(_ context.Context, env holdfast.AppEnv) error {
		response, err := env.HTTP.Post(fmt.Sprint("http://shop/coupon?user=", env.Worker), "", nil)
		if err != nil {
			return err
		}
		return response.Body.Close()
	}
	redeemedOnce := func(ctx context.Context, env holdfast.AppEnv) error {
		n, err := env.Redis.SCard(ctx, "redeemers").Result()
		if err == nil && n > 1 {
			err = fmt.Errorf("%d users redeemed the coupon", n)
		}
		return err
	}
	// func TestCoupon(t *testing.T)
	_ = func(t *testing.T) {
		holdfast.Check(t, holdfast.App{Handler: replica, Requests: []func(context.Context, holdfast.AppEnv) error{redeem}, Invariant: redeemedOnce})
	}
}

func ExampleSuites() {
	fmt.Println(holdfast.Suites())
	// Output: [auto]
}
