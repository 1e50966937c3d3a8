//go:build integration && linux

package subprocess

import (
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

// These connect to the database in $DATABASE, and define query.
const (
	withPsycopg = `import psycopg
db = psycopg.connect(os.environ['DATABASE'], autocommit=True)
def query(text): return (c := db.execute(text, prepare=True)).description and c.fetchone()[0]
`
	withPyMySQL = `import pymysql, urllib.parse as p
u = p.urlparse(os.environ['DATABASE'])
db = pymysql.connect(host=u.hostname, port=u.port, user=u.username, password=p.unquote(u.password), ssl_disabled=True)
def query(text): return (c := db.cursor()).execute(text) and c.fetchone()[0]
`
)

// buildWithDatabase returns a service that runs startup, and then responds with the value of an expression.
func buildWithDatabase(t *testing.T, database, startup, response string) *runner.App {
	t.Helper()
	needs.Programs(t, "curl")
	t.Setenv("DATABASE", database)
	source := startup + "\n" + handler(take+draw+give+"respond("+response+")")
	return build(t, Options{Command: script(source), Requests: []string{post}, Real: []string{database}})
}

func TestASessionSurvivesACheckpoint(t *testing.T) {
	const cancels = `
import threading
def cancelled():
 threading.Timer(1, db.cancel_safe).start()
 try: query('SELECT pg_advisory_lock(7)')
 except psycopg.errors.QueryCanceled: return 'cancelled'
holder = psycopg.connect(os.environ['DATABASE'])
holder.execute('SELECT pg_advisory_lock(7)')`
	for name, c := range map[string]struct {
		server                  func(testing.TB) string
		startup, response, want string
		// slow is a part of the reason why each run repeats a part of the startup, if it does.
		slow string
	}{
		"a setting, a prepared statement and a transaction": {
			storetest.Postgres,
			withPsycopg + strings.Join([]string{
				`query("SET shop.name = 'kept'")`, "query('BEGIN')", "query('CREATE TEMP TABLE t AS SELECT 7 AS n')",
				`read = "SELECT current_setting('shop.name') || n, n FROM t"`, "query(read)",
			}, "\n"),
			"query(read)", "kept7", "",
		},
		"the key that cancels a query": {storetest.Postgres, withPsycopg + cancels, "cancelled()", "cancelled", ""},
		"a variable of MariaDB": {
			storetest.MariaDB, withPyMySQL + `query("SET @name = 'kept'")`, "query('SELECT @name')", "kept", "",
		},
		"the ID of the session": {
			storetest.Postgres, withPsycopg,
			"query(f'SELECT pg_cancel_backend(0) OR pg_backend_pid() = {db.info.backend_pid}')", "True", "repeats",
		},
		"a reply that differs": {
			storetest.Postgres, withPsycopg + "began = query('SELECT now()::text FROM pg_class LIMIT 1')",
			"query(f\"SELECT backend_start < '{began}' FROM pg_stat_activity WHERE pid = pg_backend_pid()\")",
			"True", "repeats",
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := buildWithDatabase(t, c.server(t), c.startup, c.response)
			fresh := run(t, a, "0s/1m", runner.Setting{Seed: 1, Fresh: true})
			for i := range 4 {
				copied := run(t, a, "0s/1m", runner.Setting{Seed: 1})
				if !hasOutput(copied, c.want) || c.slow == "" && copied.Digest != fresh.Digest {
					t.Fatalf("run %d: want %q, as in a fresh run:\n%s\n%s", i, c.want, events(copied), events(fresh))
				}
				isAsFastAsWanted := (copied.Slow == "") == (c.slow == "") && strings.Contains(copied.Slow, c.slow)
				if i == 3 && !(copied.Copied && isAsFastAsWanted) {
					t.Errorf("copied: %v, slow because %q; want %q", copied.Copied, copied.Slow, c.slow)
				}
			}
		})
	}
}

func TestNotificationsArriveAtTheirCommit(t *testing.T) {
	const source = withPsycopg + `
def receive(seconds):
 for n in db.notifies(timeout=seconds): print(n.payload, round(time.monotonic() - began), n.pid == db.info.backend_pid)
began = time.monotonic()
if WORKER == '1':
 query('LISTEN jobs')
 receive(5)
 query('BEGIN')
 receive(2)
 query('COMMIT')
 query("NOTIFY jobs, 'own'")
 receive(1)
else:
 for text in ['BEGIN', "NOTIFY jobs, 'committed'", 'COMMIT', "NOTIFY jobs, 'plain'", 'SELECT 1', "NOTIFY jobs, 'held'"]:
  time.sleep(1)
  query(text)`
	database := storetest.Postgres(t)
	t.Setenv("DATABASE", database)
	a := build(t, Options{Command: script(source), Real: []string{database}})
	fresh := run(t, a, "0s,0s/1m", runner.Setting{Seed: 1, Fresh: true})
	for _, line := range []string{"committed 3 False", "plain 4 False", "held 7 False", "own 7 True"} {
		if !hasOutput(fresh, line) {
			t.Errorf("want %q:\n%s", line, events(fresh))
		}
	}
	for range 3 {
		wantSameTrace(t, fresh, run(t, a, "0s,0s/1m", runner.Setting{Seed: 1}))
	}
}

func TestAQueryThatDependsOnTheRealClockOfTheDatabaseIsRemarked(t *testing.T) {
	long := "SELECT " + strings.Repeat("true AND ", 200)
	for name, c := range map[string]struct {
		server       func(testing.TB) string
		startup, sql string
		want         int
	}{
		"virtual":       {storetest.Postgres, withPsycopg, "SELECT now() > 'epoch'", 0},
		"real":          {storetest.Postgres, withPsycopg, long + "clock_timestamp() > 'epoch'", 1},
		"no comparison": {storetest.Postgres, withPsycopg, "SELECT clock_timestamp() IS NULL FROM pg_class LIMIT 1", 0},
		"the time":      {storetest.MariaDB, withPyMySQL, "SELECT now()", 1},
		"MariaDB":       {storetest.MariaDB, withPyMySQL, "SELECT now() > 0", 1},
	} {
		a := buildWithDatabase(t, c.server(t), c.startup, `str(query("`+c.sql+`"))`)
		if remarks := run(t, a, "0s,0s/1m", runner.Setting{Seed: 1}).Remarks; len(remarks) != c.want {
			t.Errorf("%s: got the remarks %q", name, remarks)
		}
	}
}
