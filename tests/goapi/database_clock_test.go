//go:build linux && integration

package goapi

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/orders"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

const comparison = "SELECT 1 FROM pg_database WHERE now() > 'epoch'"

// openDirectly connects to a database outside any run, and gives it an empty schema for the test.
func openDirectly(t *testing.T, l ledger) *sql.DB {
	t.Helper()
	db, err := sql.Open("pgx", string(l))
	if err != nil {
		t.Fatal(err)
	}
	empty := func() { execute(t, db, "DROP SCHEMA public CASCADE; CREATE SCHEMA public") }
	empty()
	t.Cleanup(func() {
		empty()
		_ = db.Close()
	})
	return db
}

func execute(t *testing.T, db *sql.DB, statement string) {
	t.Helper()
	if _, err := db.Exec(statement); err != nil {
		t.Fatal(err)
	}
}

// runWorkers runs a setup and workers that start together, and requires that they succeed.
func runWorkers(t *testing.T, l ledger, workers int, setup string, worker databaseFunc) *trace.Trace {
	t.Helper()
	subject := runner.App{Worker: l.actor(worker), Setup: l.actor(runSteps(setup)), Servers: l.network(t)}
	result := subject.Run(plan.Plan{Starts: make([]time.Duration, workers), Stop: time.Hour}, settingOf(t))
	if problem := result.Unknown + result.Error; problem != "" || result.Exit(1).Status != 0 {
		t.Fatalf("%s\n%+v\n%v", problem, result.Exit(1), result.Events)
	}
	return result
}

func settingOf(t *testing.T) runner.Setting {
	return runner.Setting{Context: t.Context(), Seed: 1, Locks: facts.NewWatcher(facts.NewProfile(nil, nil))}
}

func testDatabaseClock(t *testing.T) {
	l := ledger(storetest.Postgres(t))
	t.Run("virtual", func(t *testing.T) { testVirtualClock(t, l) })
	t.Run("columns", func(t *testing.T) { testClockKeepsColumns(t, l) })
	t.Run("unique", func(t *testing.T) { testClockIsUnique(t, l) })
	t.Run("real", func(t *testing.T) { testRealClock(t, l) })
	t.Run("two clocks", func(t *testing.T) { testClocksMeet(t, l) })
	t.Run("two clocks in MySQL", func(t *testing.T) { testClocksMeet(t, ledger(storetest.MariaDB(t))) })
	t.Run("real time in a reply", func(t *testing.T) { testRealTimeInAReply(t, l) })
	t.Run("real time in a reply of MySQL", func(t *testing.T) { testRealTimeInAReply(t, ledger(storetest.MariaDB(t))) })
	t.Run("real time beside a virtual clock", func(t *testing.T) { testRealTimeBesideAVirtualClock(t, l) })
	t.Run("shifted", func(t *testing.T) { testClockInAShiftedRun(t, l) })
	t.Run("leases", func(t *testing.T) { testLeasesByTheDatabaseClock(t, l) })
}

func testVirtualClock(t *testing.T, l ledger) {
	direct := openDirectly(t, l)
	const setup = "DROP TABLE IF EXISTS jobs; CREATE TABLE jobs (at timestamptz DEFAULT CURRENT_TIMESTAMP(3)); " +
		"CREATE OR REPLACE FUNCTION stored() RETURNS timestamptz LANGUAGE sql AS $$SELECT now()$$"
	steps := []struct {
		query string
		// want is the minute that the query returns. Each step runs a minute after the one before.
		want int
	}{
		{"SELECT now()", 1},
		{"INSERT INTO jobs DEFAULT VALUES RETURNING at", 2},
		{"SELECT stored()", 3},
		{"BEGIN", 0},
		{"SELECT now()", 4},
		{"SELECT statement_timestamp()", 6},
		{"COMMIT AND CHAIN", 0},
		{"SELECT now()", 7},
		{"ROLLBACK", 0},
		{"RESET ALL", 0},
		{"SELECT now()", 11},
	}
	got := make([]time.Time, len(steps))
	result := runWorkers(t, l, 1, setup, func(ctx context.Context, _ holdfast.AppEnv, db *sql.DB) error {
		conn, err := db.Conn(ctx)
		if err != nil {
			return err
		}
		_, err = conn.ExecContext(ctx, comparison)
		for i, step := range steps {
			time.Sleep(time.Minute)
			if failed := conn.QueryRowContext(ctx, step.query).Scan(&got[i]); !errors.Is(failed, sql.ErrNoRows) {
				err = errors.Join(err, failed)
			}
		}
		return errors.Join(err, conn.Close())
	})
	for i, step := range steps {
		want := result.TimeOfDay(time.Duration(step.want) * time.Minute)
		if step.want > 0 && got[i].Sub(want).Abs() > time.Second {
			t.Errorf("step %d, %s: got %v, want %v", i+1, step.query, got[i], want)
		}
	}
	if len(result.Remarks) > 0 {
		t.Errorf("got the remarks %q", result.Remarks)
	}
	var isReal bool
	const later = "INSERT INTO jobs DEFAULT VALUES RETURNING at = now()::timestamptz(3) AND stored() = now()"
	if err := direct.QueryRow(later).Scan(&isReal); err != nil || !isReal {
		t.Errorf("the schema does not have the real time outside a run: %v", err)
	}
	// The definitions are now as a killed test leaves them.
	if err := backend.RestoreDefinitions([]string{string(l)}); err != nil {
		t.Fatal(err)
	}
	const definitions = "SELECT pg_get_expr(adbin, adrelid) || '; ' || prosrc FROM pg_attrdef, pg_proc WHERE proname = 'stored'"
	var restored string
	if err := direct.QueryRow(definitions).Scan(&restored); restored != "CURRENT_TIMESTAMP(3); SELECT now()" {
		t.Errorf("restored %q, %v", restored, err)
	}
}

// describe returns the names and types of a query's columns.
func describe(db *sql.DB, query string) (description string, err error) {
	rows, err := db.Query(query)
	if err != nil {
		return "", err
	}
	columns, err := rows.ColumnTypes()
	for _, column := range columns {
		description += fmt.Sprintln(column.Name(), column.DatabaseTypeName())
	}
	return description, errors.Join(err, rows.Close())
}

func testClockKeepsColumns(t *testing.T, l ledger) {
	const query = `SELECT now(), pg_catalog.now()::date, transaction_timestamp(), statement_timestamp(),
		CURRENT_TIMESTAMP, LOCALTIMESTAMP(2), CURRENT_DATE, CURRENT_TIME, LOCALTIME, extract(epoch FROM now()),
		now() AT TIME ZONE 'UTC', 1 AS current_date, * FROM now()`
	want, err := describe(openDirectly(t, l), query)
	if err != nil {
		t.Fatal(err)
	}
	var got string
	runWorkers(t, l, 1, "SELECT 1", func(_ context.Context, _ holdfast.AppEnv, db *sql.DB) (err error) {
		if _, err = db.Exec(comparison); err == nil {
			got, err = describe(db, query)
		}
		return err
	})
	if got != want {
		t.Errorf("got the columns\n%swant\n%s", got, want)
	}
}

func testClockIsUnique(t *testing.T, l ledger) {
	direct := openDirectly(t, l)
	const setup = "DROP TABLE IF EXISTS tokens; CREATE TABLE tokens (at timestamptz)"
	runWorkers(t, l, 3, setup, runSteps(comparison+"; tick; INSERT INTO tokens VALUES (now())"))
	var count int
	if err := direct.QueryRow("SELECT count(DISTINCT at) FROM tokens").Scan(&count); err != nil || count != 3 {
		t.Errorf("three workers at one instant got %d different times: %v", count, err)
	}
}

func testRealClock(t *testing.T, l ledger) {
	for name, c := range map[string]struct {
		before, query, want string
		args                []any
		// isHidden is true if the worker sends no comparison.
		isHidden bool
	}{
		"default": {before: "CREATE TABLE t (at timestamptz DEFAULT now())", want: "column at of table t reads"},
		"view":    {before: "CREATE VIEW v AS SELECT CURRENT_DATE AS day", want: "view v reads"},
		"function": {
			before: "CREATE FUNCTION f() RETURNS timestamptz LANGUAGE sql AS 'SELECT clock_timestamp()'",
			want:   "function f() uses clock_timestamp()",
		},
		"row":   {before: `CREATE TABLE "T" AS SELECT now() AS "At"`, want: `"T"."At" has a date after`},
		"range": {before: "CREATE MATERIALIZED VIEW m AS SELECT tstzrange('2027-01-01', NULL) AS r", want: "m.r has"},
		"comparison in a function": {
			before: "CREATE FUNCTION due(t date) RETURNS bool LANGUAGE sql AS $$SELECT t < now()$$",
			want:   "function due(date) reads", isHidden: true,
		},
		"query":     {query: "SELECT 'now'::timestamptz", want: "a query uses a string such as 'now'"},
		"parameter": {query: "SELECT $1::text::timestamptz", args: []any{"NOW()"}, want: "a parameter such as 'now'"},
	} {
		t.Run(name, func(t *testing.T) {
			execute(t, openDirectly(t, l), c.before)
			began := time.Now()
			var got time.Time
			result := runWorkers(t, l, 1, "SELECT 1", func(_ context.Context, _ holdfast.AppEnv, db *sql.DB) error {
				var compared error
				if !c.isHidden {
					_, compared = db.Exec(comparison)
				}
				_, err := db.Exec(c.query, c.args...)
				return errors.Join(compared, err, db.QueryRow("SELECT now()").Scan(&got))
			})
			if got.Sub(began).Abs() > time.Hour {
				t.Errorf("now() is %v, want the real time", got)
			}
			if remarks := strings.Join(result.Remarks, "\n"); !strings.Contains(remarks, c.want) {
				t.Errorf("got the remarks %q, want %q", remarks, c.want)
			}
		})
	}
}

// testClocksMeet verifies that a run finds the real time that a schema or the setup has stored.
func testClocksMeet(t *testing.T, l ledger) {
	const (
		table   = "CREATE TABLE jobs (due timestamp NULL, made timestamp DEFAULT CURRENT_TIMESTAMP)"
		view    = "CREATE VIEW late AS SELECT due FROM jobs WHERE due < now()"
		wrapper = "CREATE VIEW wrapper AS SELECT due FROM late"
		claim   = "UPDATE jobs SET due = NULL WHERE %s < '2026-01-01'"
	)
	for name, c := range map[string]struct {
		views        []string
		setup, query string
		want         bool
	}{
		"default":      {nil, "SELECT 1", fmt.Sprintf(claim, "made"), true},
		"other column": {nil, "SELECT 1", fmt.Sprintf(claim, "due"), false},
		"setup":        {nil, "INSERT INTO jobs (due) VALUES (now())", fmt.Sprintf(claim, "due"), true},
		"view":         {[]string{view, wrapper}, "SELECT 1", "SELECT due FROM wrapper", true},
	} {
		t.Run(name, func(t *testing.T) {
			db, err := l.open(holdfast.AppEnv{Dial: new(net.Dialer).DialContext})
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			defer execute(t, db, "DROP TABLE jobs")
			defer execute(t, db, "DROP VIEW IF EXISTS wrapper, late")
			for _, statement := range append([]string{table}, c.views...) {
				execute(t, db, statement)
			}
			result := runWorkers(t, l, 1, c.setup, runSteps(c.query))
			if got := facts.Examine(result, facts.NewProfile(nil, nil)).ClocksMeet() >= 0; got != c.want {
				t.Errorf("the clocks meet: %t, with %+v", got, result.RealClock)
			}
		})
	}
}

// testRealTimeInAReply verifies that a run finds a lease with the real time, whoever has stored it.
func testRealTimeInAReply(t *testing.T, l ledger) {
	db, err := l.open(holdfast.AppEnv{Dial: new(net.Dialer).DialContext})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	execute(t, db, "CREATE TABLE tasks (id int, expires bigint, busy_till timestamp NULL, paid_at timestamp NULL)")
	defer execute(t, db, "DROP TABLE tasks")
	now := time.Now().UTC()
	execute(t, db, fmt.Sprintf("INSERT INTO tasks VALUES (1, NULL, NULL, NULL), (2, %d, '%s', '%s')",
		now.UnixMilli(), now.Add(10*time.Minute).Format(time.DateTime), now.Format(time.DateTime)))
	parameter := map[bool]string{true: "?", false: "$1"}[strings.HasPrefix(string(l), "mysql")]
	for column, want := range map[string]bool{"expires": true, "busy_till": true, "paid_at": false} {
		for _, args := range [][]any{nil, {0}} { // a parameter selects the binary format
			query := "SELECT id, " + column + " FROM tasks"
			if args != nil {
				query += " WHERE id > " + parameter
			}
			result := runWorkers(t, l, 1, "SELECT 1", func(_ context.Context, _ holdfast.AppEnv, db *sql.DB) error {
				rows, err := db.Query(query, args...)
				if err != nil {
					return err
				}
				err = rows.Close()
				_, failed := db.Exec("UPDATE tasks SET id = id")
				return errors.Join(err, failed)
			})
			if got := facts.Examine(result, facts.NewProfile(nil, nil)).ClocksMeet() >= 0; got != want {
				t.Errorf("%s: the clocks meet: %t", query, got)
			}
		}
	}
}

func testRealTimeBesideAVirtualClock(t *testing.T, l ledger) {
	execute(t, openDirectly(t, l), "CREATE TABLE tasks AS SELECT extract(epoch FROM now())::bigint AS expires")
	subject := runner.App{Worker: l.actor(runSteps(comparison + "; SELECT * FROM tasks")), Servers: l.network(t)}
	result := subject.Run(plan.Plan{Starts: []time.Duration{0}, Stop: time.Minute}, settingOf(t))
	if !result.VirtualDatabaseClock || !strings.Contains(result.Unknown, "the column EXPIRES") {
		t.Errorf("the clock is virtual: %t, and the reason is %q", result.VirtualDatabaseClock, result.Unknown)
	}
}

// testClockInAShiftedRun verifies that a date of the past is no obstacle in a run that is set further back.
func testClockInAShiftedRun(t *testing.T, l ledger) {
	execute(t, openDirectly(t, l), "CREATE TABLE customers AS SELECT date '2025-06-01' AS since")
	subject := runner.App{Worker: l.actor(runSteps(comparison)), Servers: l.network(t)}
	setting := settingOf(t)
	setting.Shift = -400 * 24 * time.Hour
	result := subject.Run(plan.Plan{Starts: []time.Duration{0}, Stop: time.Minute}, setting)
	if len(result.Events) == 0 || len(result.Remarks) > 0 {
		t.Errorf("got %d events and the remarks %q", len(result.Events), result.Remarks)
	}
}

// claimLease is the step that waits for a lease of three seconds by the database's clock.
const claimLease = "claim by now()"

func testLeasesByTheDatabaseClock(t *testing.T, l ledger) {
	const (
		setup = "DROP TABLE IF EXISTS stock, leases; CREATE TABLE stock AS SELECT 2 AS quantity, 0 AS sold; " +
			"CREATE TABLE leases AS SELECT now() AS until"
		renew   = "UPDATE leases SET until = now() + interval '3 s'"
		release = "UPDATE leases SET until = 'epoch'"
	)
	calm := plan.Plan{Starts: []time.Duration{0, 10 * time.Millisecond}, Stop: time.Minute}
	pauseAfter := func(request int) plan.Plan {
		return calm.WithFaults(plan.Fault{Kind: plan.PauseAfter, Worker: 1, Request: request, For: 5 * time.Second})
	}
	ordered := calm
	ordered.Ordered, ordered.Order = true, orders.Order{}.Then(1, 2).Then(2, 10)
	late := pauseAfter(2)
	late.Starts = []time.Duration{0, 4 * time.Second} // the rival is never refused
	for name, c := range map[string]struct {
		steps string
		plan  plan.Plan
		want  causes.ID
	}{
		"long work":     {"read; sleep; sleep; sleep; sleep; write; " + release, calm, causes.WorkOutlastsLease},
		"pause":         {"read; write; " + release, pauseAfter(2), causes.PausedHolder},
		"order":         {"read; write; " + release, ordered, causes.PausedHolder},
		"renewal":       {renew + "; read; write; " + release, pauseAfter(3), causes.PausedHolder},
		"late rival":    {"read; write; " + release, late, causes.PausedHolder},
		"early release": {"read; " + release + "; write", pauseAfter(3), "write-after-release"},
		// The user's server does not report rows, so either update may be the release. The pause is still no excuse.
		"unclear release": {"read; " + release + "; write; UPDATE leases SET until = until", pauseAfter(3), "race"},
	} {
		t.Run(name, func(t *testing.T) {
			openDirectly(t, l)
			subject := runner.App{
				Setup: l.actor(runSteps(setup)), Worker: l.actor(runSteps(claimLease + "; " + c.steps)),
				Check: l.actor(auditStock), Servers: l.network(t),
			}
			profile := facts.NewProfile(nil, nil)
			learner := facts.NewLearner(profile)
			learner.Learn(subject.Run(plan.Plan{Starts: calm.Starts[:1], Stop: calm.Stop}, settingOf(t)))
			learner.Learn(subject.Run(calm, settingOf(t)))
			diagnose := func(x trace.Experiment) *causes.Diagnosis {
				setting := settingOf(t)
				setting.Experiment = x
				return causes.Diagnose(facts.Examine(subject.Run(c.plan, setting), profile))
			}
			got := diagnose(trace.Experiment{})
			if got != nil && got.Experiment.StopsDatabaseClock {
				got = cmp.Or(diagnose(got.Experiment), got)
			}
			if got == nil || got.Cause.ID != c.want {
				t.Errorf("got %+v, want %s", got, c.want)
			}
		})
	}
}
