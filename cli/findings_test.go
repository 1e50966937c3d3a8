//go:build integration && linux

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/reports"
)

func TestStoredFinding(t *testing.T) {
	t.Parallel()
	const password, stored = "s3cr3t-of-the-job", "runs/test/job.py/race"
	bare, dir := needApplications(t), t.TempDir()
	env := append([]string{"JOB_PASSWORD=" + password}, bare...)
	put(t, filepath.Join(dir, "job.py"), "import sys\nassert sys.argv[1:] == [\"it's\", '', '--password', '"+password+"']\nprint(sys.argv)\n"+
		read(t, "../examples/daily-report/broken.py"))
	find := func(env []string) {
		programIn(t, dir, env, "test", "--once", "sent the .*", "--plan", "0s,1s/1m", "--", "python3", "job.py", "it's", "", "--password", password).
			want(t, reports.ExitViolation)
		for _, file := range []string{stored + ".json", stored + ".html"} {
			if strings.Contains(read(t, filepath.Join(dir, file)), password) {
				t.Errorf("%s has the password", file)
			}
		}
	}
	find(env)
	programIn(t, dir, env, "replay", stored+".html").want(t, reports.ExitViolation, `"$JOB_PASSWORD"`+"\n\nFAILED  job.py", "printed twice").lacks(t, password)
	programIn(t, dir, bare, "replay", stored+".json").want(t, reports.ExitError, "set the environment variable JOB_PASSWORD")
	find(bare)
	programIn(t, dir, bare, "replay", stored+".json").want(t, reports.ExitError, "a secret was not stored")

	if err := os.Remove(filepath.Join(dir, "job.py")); err != nil { // report runs nothing
		t.Fatal(err)
	}
	programIn(t, dir, bare, "report", filepath.Dir(stored), "-o", "again.html").want(t, reports.ExitExpected)
	if read(t, filepath.Join(dir, "again.html")) != read(t, filepath.Join(dir, stored+".html")) {
		t.Error("report writes another page than test")
	}
	programIn(t, dir, bare, "report", stored+".json", "-o", stored+".json").want(t, exitUsage)
	put(t, filepath.Join(dir, stored+"-2.json"), read(t, filepath.Join(dir, stored+".json")))
	programIn(t, dir, bare, "replay", filepath.Dir(stored)).want(t, exitUsage, "several findings")
	put(t, filepath.Join(dir, "newer.json"), `{"schema": "holdfast/finding/v2"}`)
	programIn(t, dir, bare, "replay", "newer.json").want(t, reports.ExitError, "use a newer holdfast")
	programIn(t, dir, bare, "replay", "again.html").want(t, exitUsage, "keep again.json with it")
}
