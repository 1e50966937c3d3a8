//go:build integration && linux

package subprocess

import (
	"fmt"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

// hadFault returns the condition that a search has injected a fault.
func hadFault(kind plan.Kind) func(*judge.Report) bool {
	return func(r *judge.Report) bool { return r.Coverage().Faults[string(kind)] > 0 }
}

func TestALongOutageOutlastsTheRetriesOfRedisPy(t *testing.T) {
	const reminds = `
import redis
db = redis.Redis()
while True:
 try: first = db.set('reminder:7', WORKER, nx=True, ex=3600)
 except redis.ConnectionError: %s
 break
if first: print('sent')`
	const spins = `
import redis
db = redis.Redis(retry=None)
while True:
 try: first = db.set('reminder:7', WORKER, nx=True, ex=3600)
 except redis.ConnectionError:
  print('\n'.join(['a long stack trace'] * 100), flush=True)
  time.sleep(0.1)
  continue
 break
if first: print('sent')`
	after := func(failure string) string { return fmt.Sprintf(reminds, failure) }
	for name, c := range map[string]searchCase{
		"fails open": {
			worker: after("first = True"), once: "sent", code: judge.ExitViolation, cause: causes.WriteWithoutLock,
			has: []string{"long-outage"},
		},
		"fails closed":    {worker: after("raise"), once: "sent", holds: hadFault(plan.LongOutage)},
		"waits":           {worker: after("continue"), once: "sent", holds: hadFault(plan.LongOutage)},
		"fills the trace": {worker: spins, once: "sent", code: judge.ExitUnknown, unknown: search.UnjudgedFault},
	} {
		c.selects = "/long-outage/"
		t.Run(name, c.run)
	}
}

func TestAnIdleConnectionLosesItsLock(t *testing.T) {
	const pays = `
import %s as driver
def connect(): return %s
guard = connect()
guard.execute(%q)
if guard.fetchone()[0]:
 work = %s
 work.execute('SELECT 1 FROM payouts')
 if not work.fetchone():
  time.sleep(%s)
  work.execute('INSERT INTO payouts VALUES (7)')
  print('paid', flush=True)
 guard.execute(%q)`
	const resets = "import %s as driver\nc = %s\nc.execute('DROP TABLE IF EXISTS payouts')\n" +
		"c.execute('CREATE TABLE payouts (seller int)')"
	type database struct {
		start                        func(testing.TB) string
		driver, cursor, lock, unlock string
	}
	postgres := database{
		storetest.Postgres, "psycopg", "driver.connect(os.environ['DATABASE'], autocommit=True).cursor()",
		"SELECT pg_try_advisory_lock(42)", "SELECT pg_advisory_unlock(42)",
	}
	mysql := database{
		storetest.MariaDB, "urllib.parse, pymysql", "(lambda u: driver.connect(host=u.hostname, port=u.port, " +
			"user=u.username, password=urllib.parse.unquote(u.password), " +
			"database=u.path[1:], autocommit=True).cursor())" +
			"(urllib.parse.urlparse(os.environ['DATABASE']))",
		"SELECT GET_LOCK('payout', 0)", "SELECT RELEASE_LOCK('payout')",
	}
	lost := searchCase{cause: causes.ConnectionLost}
	for name, c := range map[string]struct {
		database
		work, seconds string
		want          searchCase
	}{
		"PostgreSQL": {postgres, "connect()", "600", lost},
		"MySQL":      {mysql, "connect()", "0", lost},
		"one connection": {
			postgres, "guard", "600", searchCase{notCause: causes.ConnectionLost, holds: hadFault(plan.DropIdle)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			url := c.start(t)
			t.Setenv("DATABASE", url)
			a := build(t, Options{
				Command: script(fmt.Sprintf(pays, c.driver, c.cursor, c.lock, c.work, c.seconds, c.unlock)),
				Setup:   shellScript(fmt.Sprintf(resets, c.driver, c.cursor)), Once: "paid", Real: []string{url},
			})
			report := searchWithTwoWorkers(t, a, search.Search{Kinds: []plan.Kind{plan.DropIdle}}, copies.Config{})
			c.want.verify(t, &report)
		})
	}
}
