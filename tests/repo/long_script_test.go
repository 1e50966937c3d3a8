//go:build integration

package repo

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// loggingTest appends the name of its package to $LOG, and fails if that name is $FAILING.
const loggingTest = `package p

import (
	"os"
	"path/filepath"
	"testing"
)

func TestLogs(t *testing.T) {
	dir, _ := os.Getwd()
	log, _ := os.OpenFile(os.Getenv("LOG"), os.O_APPEND|os.O_WRONLY, 0)
	log.WriteString(filepath.Base(dir))
	if filepath.Base(dir) == os.Getenv("FAILING") {
		t.Fail()
	}
}
`

func TestMakeLongResumes(t *testing.T) {
	needs.Programs(t, "git")
	const commit = "git add . && git -c user.name=t -c user.email=t@example.com commit -q --no-gpg-sign -m t"
	const long = `"$SCRIPT" long ./...`
	dir, log := t.TempDir(), filepath.Join(t.TempDir(), "log")
	env := append(os.Environ(), "SOURCE="+loggingTest, "LOG="+log, "SCRIPT="+root+"/scripts/test-long.sh")
	for _, step := range []struct {
		name, script string
		// ran has the names of the packages whose tests run.
		ran   string
		fails bool
	}{
		{name: "a clone with two packages", script: `git init -q && mkdir a b && echo _artifacts/ >.gitignore &&
			printf 'module m\n' >go.mod && printf %s "$SOURCE" | tee a/p_test.go >b/p_test.go && ` + commit},
		{name: "a failure stops no other package", script: "FAILING=a " + long, ran: "ab", fails: true},
		{name: "only the failed package runs again", script: long, ran: "a"},
		{name: "nothing is left", script: long},
		{name: "starting over", script: `"$SCRIPT" --forget && ` + long, ran: "ab"},
		{name: "an uncommitted change", script: "echo >>a/p_test.go && " + long, ran: "ab"},
		{name: "a new commit", script: commit + " && " + long, ran: "ab"},
		{name: "a new file", script: "echo >new && " + long, ran: "ab"},
		{name: "a pattern without packages", script: `mkdir c && "$SCRIPT" long ./c/...`, fails: true},
	} {
		if err := os.WriteFile(log, nil, 0o644); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command("sh", "-c", step.script)
		cmd.Dir, cmd.Env = dir, env
		out, failure := cmd.CombinedOutput()
		ran, err := os.ReadFile(log)
		if err != nil {
			t.Fatal(err)
		}
		if string(ran) != step.ran || (failure != nil) != step.fails {
			t.Fatalf("%s: ran %q with the error %v, want %q and failure: %t\n%s",
				step.name, ran, failure, step.ran, step.fails, out)
		}
	}
}
