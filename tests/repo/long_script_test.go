//go:build unix && integration

package repo

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// loggingTests append a name such as a1 to $LOG. $FAILING names the test that fails, or the package whose
// TestMain does. $KILLING names the test during which the script is killed. $FORGING names a test that
// ends the log with "ok", as the tests of a script that was killed earlier may.
const loggingTests = `package p

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

var dir, _ = os.Getwd()

func TestMain(m *testing.M) {
	if m.Run() != 0 || filepath.Base(dir) == os.Getenv("FAILING") {
		os.Exit(1)
	}
}

func Test1(t *testing.T) { run(t, filepath.Base(dir)+"1") }
func Test2(t *testing.T) { run(t, filepath.Base(dir)+"2") }

func run(t *testing.T, name string) {
	log, _ := os.OpenFile(os.Getenv("LOG"), os.O_APPEND|os.O_WRONLY, 0)
	log.WriteString(name)
	if name == os.Getenv("FAILING") {
		t.Fail()
	}
	if name == os.Getenv("FORGING") {
		output, _ := os.OpenFile("../_artifacts/long/m_a.log", os.O_WRONLY, 0)
		output.WriteAt([]byte("\nok\n"), 10000)
	}
	if name == os.Getenv("KILLING") {
		// The script may not have read the result of the first test yet.
		for record := []byte{}; len(record) == 0; time.Sleep(time.Millisecond) {
			record, _ = os.ReadFile("../_artifacts/long/record.txt")
		}
		syscall.Kill(0, syscall.SIGKILL)
	}
}
`

func TestMakeLongResumes(t *testing.T) {
	needs.Programs(t, "git")
	const commit = "git add . && git -c user.name=t -c user.email=t@example.com commit -q --no-gpg-sign -m t"
	const long = `"$SCRIPT" long ./...`
	const forget = `"$SCRIPT" --forget && `
	const record = "_artifacts/long/record.txt"
	const all = "a1a2b1b2"
	dir, log := t.TempDir(), filepath.Join(t.TempDir(), "log")
	env := append(os.Environ(), "SOURCE="+loggingTests, "LOG="+log, "SCRIPT="+root+"/scripts/test-long.sh")
	env = append(env, "GOTMPDIR="+t.TempDir()) // a killed go command leaves its directory behind
	for _, step := range []struct {
		name, script string
		// ran has the names of the tests that run.
		ran   string
		fails bool
	}{
		{name: "a clone with two packages", script: `git init -q && mkdir a b && echo _artifacts/ >.gitignore &&
			printf 'module m\n' >go.mod && printf %s "$SOURCE" | tee a/p_test.go >b/p_test.go && ` + commit},
		{name: "a failure stops no other package", script: "FAILING=a1 " + long, ran: all, fails: true},
		{name: "the failed package runs again whole", script: long, ran: "a1a2"},
		{name: "nothing is left", script: long},
		{name: "a setting of the tests", script: "HOLDFAST_PLANS=1 " + long, ran: all},
		{name: "starting over", script: forget + long, ran: all},
		{name: "a failure outside the tests", script: forget + "FAILING=b " + long, ran: all, fails: true},
		{name: "that whole package runs again", script: long, ran: "b1b2"},
		{name: "an interruption", script: forget + "KILLING=a2 " + long, ran: "a1a2", fails: true},
		{name: "the passed test is skipped", script: long, ran: "a2b1b2"},
		{name: "a late pass of a killed script hides no failure", ran: all + "b1b2", fails: true, script: forget +
			"FAILING=b1 " + long + `; sed -n 's/ m.b failed$/ m\/b passed/p' ` + record + " >>" + record +
			"; FAILING=b1 " + long},
		{name: "a logged line does not count", ran: all, fails: true, script: forget + "FAILING=a FORGING=a2 " + long},
		{name: "a package that checks at its exit", ran: "a1a2", fails: true,
			script: "echo //holdfast:resume-whole >>a/p_test.go && " + forget + "KILLING=a2 " + long},
		{name: "that package resumes whole", script: long, ran: all},
		{name: "an uncommitted change", script: "echo >>a/p_test.go && " + long, ran: all},
		{name: "a new commit", script: commit + " && " + long, ran: all},
		{name: "a new file", script: "echo >new && " + long, ran: all},
		{name: "a pattern without packages", script: `mkdir c && "$SCRIPT" long ./c/...`, fails: true},
		{name: "such a pattern beside another", script: `"$SCRIPT" long './a ./c/...'`, fails: true},
	} {
		if err := os.WriteFile(log, nil, 0o644); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command("sh", "-c", step.script)
		cmd.Dir, cmd.Env = dir, env
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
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
