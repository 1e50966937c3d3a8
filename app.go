package holdfast

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app"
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
	// Invariant returns an error if the data is wrong after a run.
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
	// or as the DialContext of an http.Transport. Connections end with the function that made them.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)

	_ struct{} // named fields only
}

// Check runs an application's workers with a fault at each of their requests, one fault
// at a time. It fails the test with the shortest schedule that breaks the invariant, and also if
// no lock was taken or contended.
func Check(t *testing.T, a App) {
	t.Helper()
	gotest.Check(t, gotest.App{
		Setup: actor(a.Setup), Worker: actor(a.Worker), Invariant: actor(a.Invariant),
		Real: a.Real, Workers: a.Workers, For: a.For, Fenced: a.Fenced, Baseline: a.Baseline,
	})
}

func actor(f func(context.Context, AppEnv) error) app.Func {
	if f == nil {
		return nil
	}
	return func(ctx context.Context, e app.Env) error {
		return f(ctx, AppEnv{Worker: e.Worker, Redis: e.Redis, Options: e.Options, Dial: e.Dial})
	}
}
