//go:build linux

package cli

import (
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/reports"
)

// incident is a case.json of internal/app/testdata/incidents.
type incident struct {
	Lines, Flags, Broken, Fixed []string
	Server, Missed              string
}

// TestIncidents finds the bug of each pair, with its line in the schedule, and passes its twin.
func TestIncidents(t *testing.T) {
	needs.LongOnly(t, "it runs 180 searches")
	needs.Programs(t, "cc", "python3", "node", "java", "mvn", "redis-cli", "sqlite3", "psql", "curl", "jq")
	if out, err := exec.Command("../scripts/install-adapters.sh", "incidents").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	root, err := filepath.Abs("../internal/app/testdata/incidents")
	if err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(root + "/*/case.json")
	if len(files) < 90 {
		t.Fatalf("only %d pairs", len(files))
	}
	for _, file := range files {
		dir := filepath.Dir(file)
		t.Run(filepath.Base(dir), func(t *testing.T) {
			var c incident
			if err := json.Unmarshal([]byte(read(t, file)), &c); err != nil {
				t.Fatal(err)
			}
			env := []string{"PYTHONPATH=" + root + "/lib", "CLASSPATH=" + root + "/target/classes:" + root + "/target/dependency/*"}
			args := append([]string{"test", "--quiet", "--out", ""}, c.Flags...)
			if variable, url := incidentServer(t, c.Server, dir); url != "" {
				env, args = append(env, variable+"="+url), append(args, "--real", url)
			}
			t.Run("broken", func(t *testing.T) {
				if c.Missed != "" {
					needs.NotApplicable(t, "a known miss: "+c.Missed)
				}
				r := programIn(t, dir, env, slices.Concat(args, []string{"--first", "--"}, c.Broken)...).want(t, reports.ExitViolation)
				t.Log(r.out)
				if !slices.ContainsFunc(c.Lines, func(line string) bool { return strings.Contains(r.out, line+"\n") }) {
					t.Errorf("none of %v is in the schedule", c.Lines)
				}
			})
			t.Run("fixed", func(t *testing.T) {
				t.Log(programIn(t, dir, env, slices.Concat(args, []string{"--"}, c.Fixed)...).want(t, reports.ExitExpected).out)
			})
		})
	}
}

func incidentServer(t *testing.T, kind, dir string) (variable, url string) {
	switch kind {
	case "postgres":
		return "DATABASE_URL", strings.Replace(storetest.Postgres(t), "postgres:", "postgresql:", 1)
	case "mysql":
		return "DATABASE_URL", storetest.MariaDB(t)
	case "http":
		return "SERVICE_URL", pythonService(t, dir, "service.py")
	}
	return "", ""
}

// pythonService starts a script that serves HTTP on the port given as its argument.
func pythonService(t *testing.T, dir, script string) (url string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := l.Addr().String()
	_, port, _ := net.SplitHostPort(address)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "python3", script, port)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	for range 1200 {
		if c, err := net.Dial("tcp", address); err == nil {
			_ = c.Close()
			return "http://" + address
		}
		time.Sleep(50 * time.Millisecond)
	}
	t.Fatalf("%s does not listen", script)
	return ""
}
