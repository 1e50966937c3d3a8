package holdfast

import (
	"context"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/frontend/gotest"
)

// App is an application that uses a lock, for [Check]. Its functions run in virtual time, many
// times each, and keep their data in the simulated Redis, or in databases and variables that Setup
// resets.
type App struct {
	// Setup prepares the data before each run. It may be nil.
	Setup func(context.Context, AppEnv) error
	// Worker does the application's work. Its context is canceled to simulate a graceful
	// shutdown. An error does not fail the test: faults cause errors.
	Worker func(context.Context, AppEnv) error
	// Handler, instead of Worker, builds one replica of an HTTP service. Its context lasts as long
	// as the replica, and is canceled to simulate a graceful shutdown.
	Handler func(context.Context, AppEnv) (http.Handler, error)
	// Requests call a replica through [AppEnv.HTTP]. A worker is then one of these functions, taken
	// in turn, with all that the service does for it. Each must succeed in some run without faults.
	Requests []func(context.Context, AppEnv) error
	// Invariant returns an error if the data is wrong after a run. If it is nil, only the locking is judged.
	Invariant func(context.Context, AppEnv) error
	// Real has the URLs of real PostgreSQL, MySQL or HTTP servers, such as
	// "postgres://user:password@127.0.0.1:5432/db", which [AppEnv.Dial] reaches. They are really
	// written to. It needs Linux, and a registered database/sql driver for each database.
	Real []string
	// Workers is how many workers run at once. The default is 3.
	Workers int
	// For is when workers that never return are stopped. The default is 2 minutes.
	For time.Duration
	// Fenced also fails the test on what no lock can prevent, such as a write after a long pause.
	Fenced bool
	// Orders limits the runs that search the orders of requests. The default is 60, and -1 turns them off.
	Orders int
	// Faults is 2 to also try 300 pairs of faults.
	Faults int
	// Grace is the time from SIGTERM until a worker is killed. The default is 30 seconds.
	Grace time.Duration
	// LockKeys are patterns of the keys that are locks, such as "lock:*". By default, they are inferred from their use.
	LockKeys []string
	// DataKeys are patterns of keys that are no locks, although they may be used like one.
	DataKeys []string
	// ShowLimits also prints the schedule of each design limit.
	ShowLimits bool
	// Quick runs only the plans that find most bugs, about 80 runs at most. With a Budget, further plans
	// follow until it is spent, and the test still passes. HOLDFAST_QUICK=1 sets it for all tests.
	Quick bool
	// First stops the search at the first finding that fails the test.
	First bool
	// Budget is the real time after which no further run starts. A search that it cuts short fails
	// the test as unknown. With Faults 2, pairs of faults are tried until it is spent.
	Budget time.Duration
	// Baseline is as in [Config].
	Baseline string

	_ struct{} // named fields only
}

// AppEnv is what the functions of an [App] are given.
type AppEnv struct {
	// Worker counts the workers from 1. It is 0 for Setup and Invariant.
	Worker int
	// Redis is a client of the simulated Redis, with default options.
	Redis *redis.Client
	// Options returns options for a client of your own. Keep their address and dialer.
	Options func() *redis.Options
	// Dial connects to a server of [App.Real]. Use it as the DialFunc of pgx or go-sql-driver/mysql,
	// or as the DialContext of an http.Transport. Connections end with their worker or replica.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// HTTP sends requests to this worker's replica, whatever the host in their URL. It is nil
	// outside [App.Requests].
	HTTP *http.Client

	_ struct{} // named fields only
}

// Check runs an application's workers with a fault at each of their requests, and in different
// orders. It fails the test with the shortest schedule that breaks the invariant, and also if
// no lock was taken or contended. A failing plan is saved under testdata/holdfast, and runs first
// from then on.
func Check(t *testing.T, a App) {
	t.Helper()
	config := gotest.App{
		Setup: actor(a.Setup), Worker: actor(a.Worker), Invariant: actor(a.Invariant),
		Options: options.Options{
			Real: a.Real, Workers: a.Workers, For: a.For, Fenced: a.Fenced, Baseline: a.Baseline,
			Orders: a.Orders, Faults: a.Faults, Grace: a.Grace, LockKeys: a.LockKeys, Limits: a.ShowLimits,
			DataKeys: a.DataKeys, Quick: a.Quick, First: a.First, Budget: a.Budget,
		},
	}
	if a.Handler != nil {
		config.Handler = func(ctx context.Context, e runner.Env) (http.Handler, error) { return a.Handler(ctx, appEnv(e)) }
	}
	for _, request := range a.Requests {
		config.Requests = append(config.Requests, actor(request))
	}
	gotest.Check(t, config)
}

func actor(f func(context.Context, AppEnv) error) runner.Func {
	if f == nil {
		return nil
	}
	return func(ctx context.Context, e runner.Env) error {
		return f(ctx, appEnv(e))
	}
}

func appEnv(e runner.Env) AppEnv {
	return AppEnv{Worker: e.Worker, Redis: e.Redis, Options: e.Options, Dial: e.Dial, HTTP: e.HTTP}
}
