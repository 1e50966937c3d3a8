//go:build linux && integration

package goapi

import (
	"context"
	"database/sql"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/tests/internal/selfexec"
)

const (
	endsAtOnce = "ends with the statement that takes it"
	readEarly  = "read before it had the lock"
)

// databaseLocks are the steps of a sale in PostgreSQL, with the title of its bug.
var databaseLocks = map[string]struct{ steps, title string }{
	"advisory_in_autocommit": {"SELECT pg_advisory_xact_lock(1); read; write", endsAtOnce},
	"row_in_autocommit":      {"SELECT 1 FROM stock FOR UPDATE; read; write", endsAtOnce},
	"read_before_advisory":   {"BEGIN; read; SELECT pg_advisory_xact_lock(1); write; COMMIT", readEarly},
	"unlock_before_commit":   {"SELECT pg_advisory_lock(1); BEGIN; read; write; SELECT pg_advisory_unlock(1); sleep; COMMIT", "after the lock was released"},
	"refusal_ignored":        {"SELECT pg_try_advisory_lock(1); read; write", "did not get the lock"},
	"different_keys":         {"lock own key; read; write", "under different locks"},
	"old_snapshot":           {"BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1 FROM leases; SELECT pg_advisory_lock(1); read; COMMIT; write", "from a snapshot"},
	"read_before_lease":      {"read; claim; write; UPDATE leases SET until = 0", readEarly},
	"lease_too_short":        {"claim; read; sleep; sleep; write; UPDATE leases SET until = 0", "takes longer than the lease"},
}

func runSteps(steps string) func(context.Context, holdfast.AppEnv, *sql.DB) error {
	return func(_ context.Context, env holdfast.AppEnv, db *sql.DB) error {
		ctx, left := context.Background(), 0
		conn, err := db.Conn(ctx)
		for step := range strings.SplitSeq(steps, "; ") {
			switch {
			case err != nil:
			case step == "read":
				err = conn.QueryRowContext(ctx, "SELECT quantity FROM stock").Scan(&left)
				time.Sleep(100 * time.Millisecond)
			case step == "write":
				_, err = conn.ExecContext(ctx, "UPDATE stock SET quantity = $1, sold = sold + 1", left-1)
			case step == "lock own key":
				_, err = conn.ExecContext(ctx, "SELECT pg_advisory_lock($1)", env.Worker)
			case step == "claim":
				for conn.QueryRowContext(ctx, "UPDATE leases SET until = $1::bigint + 1000 WHERE until < $1 RETURNING 1", time.Now().UnixMilli()).Scan(new(int)) == sql.ErrNoRows {
					time.Sleep(200 * time.Millisecond)
				}
			case step == claimLease:
				const claim = "UPDATE leases SET until = now() + interval '3 s' WHERE until < now() RETURNING 1"
				for conn.QueryRowContext(ctx, claim).Scan(new(int)) == sql.ErrNoRows {
					time.Sleep(500 * time.Millisecond)
				}
			case step == "tick":
				time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
			case step == "sleep":
				time.Sleep(time.Second)
			default:
				_, err = conn.ExecContext(ctx, step)
			}
		}
		return err
	}
}

func TestDatabaseLock(t *testing.T) {
	l := ledger(os.Getenv(databaseVariable))
	if l == "" {
		needs.NotApplicable(t, "TestCheckWithADatabase runs it")
	}
	const reset = "DROP TABLE IF EXISTS stock, leases; CREATE TABLE stock AS SELECT 2 AS quantity, 0 AS sold; CREATE TABLE leases AS SELECT 0::bigint AS until"
	for name, c := range databaseLocks {
		t.Run(name, func(t *testing.T) {
			holdfast.Check(t, holdfast.App{
				Real: []string{string(l)}, Workers: 2, Setup: l.with(runSteps(reset)), Worker: l.with(runSteps(c.steps)), Invariant: l.with(auditStock),
			})
		})
	}
}

func testCausesInDatabaseLocks(t *testing.T) {
	env := []string{databaseVariable + "=" + storetest.Postgres(t)}
	for name, c := range databaseLocks {
		t.Run(name, func(t *testing.T) {
			out := selfexec.Run(t, "", env, "-test.run=^TestDatabaseLock$/^"+name+"$").Output()
			if !strings.Contains(out, c.title) || !strings.Contains(out, "at database_locks_test.go:") || !strings.Contains(out, "Fix:") {
				t.Errorf("want %q with a line and a fix:\n%s", c.title, out)
			}
		})
	}
}
