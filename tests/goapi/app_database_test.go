//go:build linux && integration

package goapi

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/bsm/redislock"
	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/tests/internal/selfexec"
)

const databaseVariable = "HOLDFAST_TEST_DATABASE"

// ledger sells items from a table. It is the URL of the database.
type ledger string

func (l ledger) open(env holdfast.AppEnv) (*sql.DB, error) {
	u, err := url.Parse(string(l))
	if err != nil {
		return nil, err
	}
	if u.Scheme == "mysql" {
		config := mysql.NewConfig()
		config.Net, config.Addr, config.DBName, config.User = "tcp", u.Host, u.Path[1:], u.User.Username()
		config.Passwd, _ = u.User.Password()
		config.DialFunc, config.Logger = env.Dial, &mysql.NopLogger{}
		connector, err := mysql.NewConnector(config)
		return sql.OpenDB(connector), err
	}
	config, err := pgx.ParseConfig(string(l))
	if err != nil {
		return nil, err
	}
	config.DialFunc = env.Dial
	return stdlib.OpenDB(*config), nil
}

type databaseFunc = func(context.Context, holdfast.AppEnv, *sql.DB) error

func (l ledger) with(f databaseFunc) func(context.Context, holdfast.AppEnv) error {
	return func(ctx context.Context, env holdfast.AppEnv) error {
		db, err := l.open(env)
		if err != nil {
			return err
		}
		defer db.Close()
		return f(ctx, env, db)
	}
}

func (l ledger) actor(f databaseFunc) runner.Func {
	return func(ctx context.Context, e runner.Env) error { return l.with(f)(ctx, holdfast.AppEnv{Dial: e.Dial}) }
}

// network connects runs to the database until the test ends.
func (l ledger) network(t *testing.T) *backend.Network {
	t.Helper()
	server, err := backend.Parse(string(l))
	if err != nil {
		t.Fatal(err)
	}
	var waits backend.SQLMonitor
	network := backend.NewNetwork(t.Context(), []backend.Server{server}, waits.Waits)
	t.Cleanup(func() {
		network.Close()
		_ = waits.Close()
	})
	return network
}

func resetStock(_ context.Context, _ holdfast.AppEnv, db *sql.DB) error {
	for _, statement := range []string{"CREATE TABLE IF NOT EXISTS stock (quantity int, sold int)", "DELETE FROM stock", "INSERT INTO stock VALUES (2, 0)"} {
		if _, err := db.Exec(statement); err != nil {
			return err
		}
	}
	return nil
}

func auditStock(_ context.Context, _ holdfast.AppEnv, db *sql.DB) error {
	var left, sold int
	err := db.QueryRow("SELECT quantity, sold FROM stock").Scan(&left, &sold)
	if err == nil && left+sold != 2 {
		return fmt.Errorf("%d sold, %d left", sold, left)
	}
	return err
}

// sell releases its lock before the commit, which is a bug unless the query locks the row. Its
// timeout ends during long pauses.
func sell(query string) func(context.Context, holdfast.AppEnv, *sql.DB) error {
	return func(ctx context.Context, env holdfast.AppEnv, db *sql.DB) error {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		lock, err := redislock.Obtain(ctx, env.Redis, "stock", 5*time.Second, &redislock.Options{Token: fmt.Sprint("worker", env.Worker)})
		if err != nil {
			return err
		}
		tx, err := db.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		var left int
		if err := tx.QueryRowContext(ctx, query).Scan(&left); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, fmt.Sprintf("UPDATE stock SET quantity = %d, sold = sold + 1", left-1)); err != nil {
			return err
		}
		return errors.Join(lock.Release(ctx), tx.Commit())
	}
}

func TestLedger(t *testing.T) {
	l := ledger(os.Getenv(databaseVariable))
	if l == "" {
		needs.NotApplicable(t, "TestCheckWithADatabase runs it")
	}
	for name, query := range map[string]string{"broken": "SELECT quantity FROM stock", "fixed": "SELECT quantity FROM stock FOR UPDATE"} {
		t.Run(name, func(t *testing.T) {
			holdfast.Check(t, holdfast.App{
				Real: []string{string(l)}, Workers: 2, Fenced: name == "fixed",
				Setup: l.with(resetStock), Worker: l.with(sell(query)), Invariant: l.with(auditStock),
			})
		})
	}
}

func TestCheckWithADatabase(t *testing.T) {
	t.Cleanup(func() {
		if err := storetest.Stop(); err != nil {
			t.Error(err)
		}
	})
	for name, start := range map[string]func(testing.TB) string{"postgres": storetest.Postgres, "mysql": storetest.MariaDB} {
		t.Run(name, func(t *testing.T) {
			testInterruptions(t, ledger(start(t)))
			out := selfexec.Run(t, "", []string{databaseVariable + "=" + start(t)}, "-test.run=^TestLedger$").Output()
			t.Log(out)
			for _, want := range []string{"FAILED  TestLedger/broken: 1 bug", "write-after-release", "app_database_test.go:", "2 sold, 1 left", "PASSED  TestLedger/fixed"} {
				if !strings.Contains(out, want) {
					t.Errorf("%q is missing", want)
				}
			}
			for _, unwanted := range []string{"assumed to wait", storetest.Secret[:6]} {
				if strings.Contains(out, unwanted) {
					t.Errorf("%q is printed", unwanted)
				}
			}
		})
	}
	t.Run("causes", testCausesInDatabaseLocks)
	t.Run("clock", testDatabaseClock)
}

// testInterruptions verifies that runs end, and repeat, if a transaction is interrupted while
// another waits for its row.
func testInterruptions(t *testing.T, l ledger) {
	subject := runner.App{Setup: l.actor(resetStock), Check: l.actor(auditStock), Servers: l.network(t)}
	subject.Worker = l.actor(func(ctx context.Context, _ holdfast.AppEnv, db *sql.DB) error {
		tx, err := db.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		_, err = tx.Exec("UPDATE stock SET quantity = quantity - 1, sold = sold + 1") // SIGTERM does not cancel it
		time.Sleep(time.Second)
		return errors.Join(err, tx.Commit())
	})
	for _, fault := range []plan.Kind{plan.Terminate, plan.Crash, plan.PauseAfter} {
		p := plan.Plan{Starts: make([]time.Duration, 2), Stop: time.Minute}
		p = p.WithFaults(plan.Fault{Kind: fault, Worker: 1, Request: 2, For: time.Second})
		setting := settingOf(t)
		first, second := subject.Run(p, setting), subject.Run(p, setting)
		if problem := first.Unknown + first.Error + first.Broken; problem != "" || first.Missed {
			t.Fatalf("%s: missed: %v: %s", fault, first.Missed, problem)
		}
		if exit := first.Exits[1]; exit.Status != 0 || exit.Stopped {
			t.Errorf("%s: the second worker did not get the row: %+v", fault, exit)
		}
		if first.Digest != second.Digest {
			t.Errorf("%s: the runs differ:\n%v\n%v", fault, first.Events, second.Events)
		}
	}
}
