//go:build linux && (integration || long)

package verdicts

import (
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/tests/internal/corpus"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

var (
	planFlag           = regexp.MustCompile(`(?m)^ +Replay: .* --plan '?([^' ]+)'? -- `)
	invariantViolation = regexp.MustCompile(`VIOLATION ([a-z-]+: [a-z-]+)`)
)

// runApplication runs holdfast test with additional flags.
func runApplication(t *testing.T, app known.App, flags ...string) outcome {
	t.Helper()
	needs.Programs(t, "cc", "python3", "node", "java", "mvn", "redis-cli", "sqlite3", "psql", "curl", "jq")
	needInstalled(t, corpus.IncidentDir+"/target/classes")
	shared, dir := filepath.Join(root, corpus.IncidentDir), filepath.Join(root, app.Dir)
	dependOn(t, shared, dir)
	env := []string{"PYTHONPATH=" + shared + "/lib", "CLASSPATH=" + shared + "/target/classes:" + shared + "/target/dependency/*"}
	if variable, url := startServer(t, app.Server, dir); url != "" {
		env, flags = append(env, variable+"="+url), append(flags, "--real", url)
	}
	return command(t, dir, env, slices.Concat([]string{"test", "--quiet", "--out", ""}, app.Flags, flags, []string{"--"}, app.Command)...)
}

// startServer returns the URL of an application's real server, and the environment variable for it.
func startServer(t *testing.T, kind, dir string) (variable, url string) {
	t.Helper()
	switch kind {
	case "postgres":
		return "DATABASE_URL", strings.Replace(storetest.Postgres(t), "postgres:", "postgresql:", 1)
	case "mysql":
		return "DATABASE_URL", storetest.MariaDB(t)
	case "http":
		return "SERVICE_URL", storetest.PythonService(t, dir, "service.py")
	}
	return "", ""
}

// testApplicationWitness verifies that an application's plan shows its bug.
func testApplicationWitness(t *testing.T, e known.Entry) {
	o := runApplication(t, e.App, "--plan", e.Witness.Plan)
	printed := known.Want{Prints: []string{"VIOLATION " + e.Witness.Finding + "\n"}}
	o.verify(t, errors.Join(o.checkCode(reports.ExitViolation), o.checkFinding(e.Want), o.checkText(printed)))
}

// searchApplication runs the whole search, or for a bug up to its first finding.
func searchApplication(t *testing.T, e known.Entry) {
	t.Helper()
	if e.Sound() {
		o := runApplication(t, e.App)
		o.verify(t, o.checkCode(reports.ExitExpected))
		return
	}
	o := runApplication(t, e.App, "--first")
	if e.Missed != "" {
		if !slices.Contains([]int{reports.ExitExpected, reports.ExitUnknown, reports.ExitError}, o.Code) {
			t.Errorf("exit code %d for a known miss: if the bug is found now, remove \"missed\" from case.json\n%s", o.Code, o.Output())
		}
		return
	}
	o.verify(t, errors.Join(o.checkCode(reports.ExitViolation), o.checkFinding(e.Want)))
	if !*update || t.Failed() {
		return
	}
	plan, violation := planFlag.FindStringSubmatch(o.Stdout), invariantViolation.FindStringSubmatch(o.Stdout)
	if plan == nil || violation == nil {
		t.Fatalf("the report has no violation with a plan:\n%s", o.Output())
	}
	if err := corpus.SaveWitness(root, e, known.Witness{Plan: plan[1], Finding: violation[1]}, nil); err != nil {
		t.Fatal(err)
	}
}
