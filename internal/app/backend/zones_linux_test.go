//go:build integration || long

package backend

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

// zoneDialect has what the test of zones needs from one kind of server.
type zoneDialect struct {
	// setZone needs an offset such as +05:45, and later the seconds to add to a time.
	setZone, later, now, nowInUTC string
	connect                       func(*testing.T, runner.Env) (query func(string) string, disconnect func())
}

// Each way takes a lease of 30 seconds in a column. It gets the time that the program's clock shows.
func (d zoneDialect) ways(local func(seconds int) string) map[string]string {
	claim := func(column, until, now string) string {
		const format = "UPDATE leases SET %[1]s = %[2]s, changed = %[4]s WHERE %[1]s <= %[3]s"
		return fmt.Sprintf(format, column, until, now, d.now)
	}
	return map[string]string{
		"by the session's clock":     claim("plain", d.now+d.later, d.now),
		"by the server's UTC":        claim("plain", d.nowInUTC+d.later, d.nowInUTC),
		"by the program's clock":     claim("plain", local(30), local(0)),
		"in a column with a zone":    claim("zoned", local(30), local(0)),
		"with a zone, by the server": claim("zoned", d.now+d.later, d.now),
		"compared by the program":    fmt.Sprintf("UPDATE leases SET plain = %s, changed = %s", local(30), d.now),
	}
}

func testZones(t *testing.T, n *Network, d zoneDialect) {
	const hour, minute = time.Hour, time.Minute
	for _, c := range []struct {
		session string
		program time.Duration
		// isNamed is true if the environment has the program's zone.
		isNamed bool
	}{
		{"+08:00", 0, true},
		{"-03:30", 5*hour + 45*minute, true},
		{"+00:00", -9*hour - 30*minute, true},
		{"+12:45", 8 * hour, false},
		{"+00:00", -5 * hour, false},
	} {
		local := func(seconds int) string {
			shown := time.Now().UTC().Add(c.program + time.Duration(seconds)*time.Second)
			return shown.Format("'2006-01-02 15:04:05.000'")
		}
		for way := range d.ways(local) {
			if !c.isNamed && way == "compared by the program" { // nothing tells this from a long lease
				continue
			}
			subject := runner.App{Servers: n, Worker: runner.Func(func(_ context.Context, env runner.Env) error {
				query, disconnect := d.connect(t, env)
				defer disconnect()
				query(fmt.Sprintf(d.setZone, c.session))
				query(d.ways(local)[way])
				time.Sleep(40 * time.Second)
				query(d.ways(local)[way])
				return nil
			})}
			if c.isNamed {
				subject.Zones = []time.Duration{c.program}
			}
			locks := facts.NewWatcher(facts.NewProfile(nil, nil))
			p := plan.Plan{Starts: []time.Duration{0}, Stop: time.Minute}
			result := subject.Run(p, runner.Setting{Context: t.Context(), Seed: 1, Locks: locks})
			const want = "0s 30s; 0s 30s 40s 1m10s"
			if got := describeTimes(result); got != want {
				t.Errorf("%s, %+v: got the times %q, want %q", way, c, got, want)
			}
		}
	}
}

// describeTimes lists the recent times in the rows and the moments of each request.
func describeTimes(t *trace.Trace) string {
	var requests []string
	for i := range t.Events {
		var times []time.Duration
		e := &t.Events[i]
		for _, m := range e.Moments {
			times = append(times, t.When(e, m).Round(time.Second))
		}
		for _, row := range e.Rows {
			for _, c := range row.Columns {
				times = append(times, t.TimeOf(c.Old).Round(time.Second), t.TimeOf(c.New).Round(time.Second))
			}
		}
		times = slices.DeleteFunc(times, func(at time.Duration) bool { return at < -48*time.Hour })
		slices.Sort(times)
		if len(e.Rows) > 0 {
			requests = append(requests, strings.Trim(fmt.Sprint(slices.Compact(times)), "[]"))
		}
	}
	return strings.Join(requests, "; ")
}

const zonedLeases = `CREATE TABLE leases (id int PRIMARY KEY, plain %[1]s, zoned %[2]s, changed %[1]s);
	INSERT INTO leases VALUES (1, '2000-01-01', '2000-01-01', NULL)`

func TestZonesInMySQL(t *testing.T) {
	for _, server := range storetest.MySQLServers {
		t.Run(server, func(t *testing.T) {
			t.Setenv("PATH", storetest.MySQLPath(t, server))
			schema := "USE holdfast; " + fmt.Sprintf(zonedLeases, "datetime(3)", "timestamp(3) NULL")
			testZones(t, managedNetwork(t, trace.MySQL, schema), zoneDialect{
				setZone: "SET time_zone = '%s'", later: " + INTERVAL 30 SECOND",
				now: "NOW(3)", nowInUTC: "UTC_TIMESTAMP(3)",
				connect: func(t *testing.T, env runner.Env) (func(string) string, func()) {
					config := mysqlConfig("tcp", "db.internal:3306", "")
					config.DialFunc = env.Dial
					return mysqlSession(t, config)
				},
			})
		})
	}
}

func TestZonesInPostgres(t *testing.T) {
	n := managedNetwork(t, trace.Postgres, fmt.Sprintf(zonedLeases, "timestamp", "timestamptz"))
	testZones(t, n, zoneDialect{
		setZone: "SET TIME ZONE INTERVAL '%s' HOUR TO MINUTE", later: " + interval '30 seconds'",
		now: "now()", nowInUTC: "(now() AT TIME ZONE 'UTC')",
		connect: func(t *testing.T, env runner.Env) (func(string) string, func()) {
			ctx := context.Background()
			conn, err := pgconn.ConnectConfig(ctx, postgresConfig(t, anyLogin, env.Dial))
			if err != nil {
				t.Fatal(err)
			}
			query := func(sql string) string { return lastValue(conn.Exec(ctx, sql).ReadAll()) }
			return query, func() { conn.Close(ctx) }
		},
	})
}
