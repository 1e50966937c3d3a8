//go:build integration

package packages_test

import (
	"path/filepath"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/project"
	"github.com/holdfast-io/holdfast/internal/world/database"
)

// postgresTests has, for each package, a test whose migration creates the counter of draw.sh.
var postgresTests = map[string]struct{ file, command, source string }{
	"python": {"test_postgres.py", "pytest test_postgres.py", `import subprocess

def migrate():
    subprocess.run(["psql", "-qf", "schema.sql"], check=True)

def test_postgres(holdfast):
    holdfast.check_app("sh draw.sh", migrate=migrate, once="drew .*", workers=2, first=True)
`},
	"node": {"postgres.test.js", "node --test postgres.test.js", `require('holdfast/node-test').testApp('tickets', {
  worker: 'sh draw.sh', migrate: 'psql -qf schema.sql', once: 'drew .*', workers: 2, first: true
})
`},
	"java": {"Tickets.java", "java -XX:TieredStopAtLevel=1 -cp holdfast-*.jar Tickets.java", `import io.holdfast.*;

class Tickets {
    public static void main(String[] args) {
        new Holdfast("tickets").checkApp(
            App.worker("sh draw.sh").postgres().setup("psql -qf schema.sql").once("drew .*").workers(2).first());
    }
}
`},
}

func checkPostgres(p *project.Project, e project.Ecosystem) {
	// The project's search path has no psql. The program itself, unlike Debian's wrapper, needs nothing else there.
	installation, err := database.Find("postgres")
	needs.Met(p, err)
	test := postgresTests[e.Name]
	p.Write("schema.sql", "CREATE TABLE counter AS SELECT 7 AS n")
	p.Write("draw.sh", `psql -qAt -c "SELECT 'drew ' || n FROM counter" -c "UPDATE counter SET n = n + 1"`)
	p.Write(test.file, test.source)
	bin := filepath.Dir(installation.Program)
	env := "PATH=\"$PATH\":'" + bin + "' HOLDFAST_TESTDATA=off HOLDFAST_REPORTS=postgres "
	p.Fails(env+test.command, `"drew 7" was printed twice`)
}
