//go:build integration && linux

package subprocess

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
)

func TestALeaderThatIsCutOffMustStepDown(t *testing.T) {
	leader, err := filepath.Abs("../testdata/programs/leader.py")
	if err != nil {
		t.Fatal(err)
	}
	stores := map[string]func(*testing.T) Options{
		"redis": func(*testing.T) Options { return Options{Once: `invoice \d+`} },
		"queue": func(*testing.T) Options { return Options{Once: `invoice \d+`} },
		"postgres": func(t *testing.T) Options {
			const tables = "DROP TABLE IF EXISTS leader, invoices; CREATE TABLE invoices (n int); " +
				"CREATE TABLE leader AS SELECT 'nobody' AS owner, '2000-01-01'::timestamptz AS expires"
			url := storetest.Postgres(t)
			t.Setenv("DATABASE_URL", url)
			return Options{
				Real: []string{url}, Setup: `psql -q "$DATABASE_URL" -c "` + tables + `"`,
				Check: `test "$(psql -At "$DATABASE_URL" -c 'SELECT count(*) - count(DISTINCT n) FROM invoices')" = 0`,
			}
		},
	}
	for store, optionsOf := range stores {
		for variant, want := range map[string]searchCase{
			"broken": {code: judge.ExitViolation, cause: causes.RenewalStops, has: []string{"is cut off"}},
			"fixed":  {holds: hadFault(plan.Partition)},
		} {
			t.Run(store+" "+variant, func(t *testing.T) {
				o := optionsOf(t)
				o.Command = []string{"python3", leader, store, variant}
				s := search.Search{Options: options.Options{For: 90 * time.Second}}
				s.Kinds = []plan.Kind{plan.Partition, plan.PartitionLock}
				report := searchWithTwoWorkers(t, build(t, o), s, copies.Config{})
				want.verify(t, &report)
			})
		}
	}
}

// The first worker closes its connection during the partition, and the second then tries to take its lock.
func TestASessionKeepsItsLockDuringAPartition(t *testing.T) {
	const worker = withPsycopg + `
if os.environ['HOLDFAST_WORKER'] == '1':
 query('SELECT pg_advisory_lock(42)')
 db.pgconn.send_query(b'SELECT count(*) FROM pg_class')
 time.sleep(1)
 db.close()
 time.sleep(20)
else:
 began = time.time()
 query('SELECT pg_advisory_lock(42)')
 for _ in range(2): print('waited', round(time.time() - began))`
	url := storetest.Postgres(t)
	t.Setenv("DATABASE", url)
	only, err := plan.Parse("0s,3s/1m/w1/partition/2/10s")
	if err != nil {
		t.Fatal(err)
	}
	a := build(t, Options{Command: script(worker), Real: []string{url}, Once: "waited 7"})
	report := searchWithTwoWorkers(t, a, search.Search{Only: &only}, copies.Config{})
	searchCase{code: judge.ExitViolation, has: []string{`"waited 7" was printed twice`}}.verify(t, &report)
}
