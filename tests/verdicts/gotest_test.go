package verdicts

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
	"github.com/holdfast-io/holdfast/tests/internal/selfexec"
)

var (
	// artifactsLine is how go test names the artifact directory of a subtest.
	artifactsLine = regexp.MustCompile(`(?m)^=== ARTIFACTS (\S+) (.+)$`)
	subtestLine   = regexp.MustCompile(`(?m)^ +--- (PASS|FAIL|SKIP): ` + known.TestName + `/(\S+) \(`)
)

// goTest runs the subtests of an entry that match a pattern. It uses a child process, because a
// lock with a bug fails its test.
func goTest(t *testing.T, e known.Entry, subtests string, env []string, flags ...string) outcome {
	t.Helper()
	pattern := strings.TrimSuffix("^"+known.TestName+"$/"+subtests, "/")
	flags = append(flags, "-test.run="+pattern, "-test.v")
	if e.Want.Finding != "" {
		flags = append(flags, "-test.artifacts", "-test.outputdir="+t.TempDir())
	}
	o := outcome{Result: selfexec.Run(t, "", append(env, entryVariable+"="+e.ID()), flags...)}
	o.hint = fmt.Sprintf("Put %s=%q before a replay command of this report.", entryVariable, e.ID())
	for _, m := range artifactsLine.FindAllStringSubmatch(o.Stdout, -1) {
		if strings.Contains(o.Stdout, "--- FAIL: "+m[1]+" (") { // a passing subtest stores the runs of its design limits too
			o.violations = append(o.violations, violationsOf(storedRuns(t, m[2])...)...)
		}
	}
	return o
}

// subtestResult is the result of a witness's subtest. It is empty if the subtest has not run.
type subtestResult string

const (
	subtestPassed  subtestResult = "PASS"
	subtestFailed  subtestResult = "FAIL"
	subtestSkipped subtestResult = "SKIP"
)

// replayInGoTest runs a witness, in one process and on one CPU because that is cheapest.
// plan is the text of its file, if it has one.
func replayInGoTest(t *testing.T, e known.Entry, w known.Witness, plan []byte) (outcome, subtestResult) {
	t.Helper()
	env, subtest := []string{"HOLDFAST_IN_PROCESS=1", "GOMAXPROCS=1", fmt.Sprint("HOLDFAST_SEED=", w.Seed)}, w.Scenario
	if plan != nil {
		dir := t.TempDir()
		saved := filepath.Join(dir, known.TestName)
		if err := errors.Join(os.Mkdir(saved, 0o755), os.WriteFile(filepath.Join(saved, "witness.yaml"), plan, 0o644)); err != nil {
			t.Fatal(err)
		}
		env, subtest = append(env, "HOLDFAST_TESTDATA="+dir), "saved-witness"
	}
	o := goTest(t, e, "^"+subtest+"$", env)
	if strings.Contains(o.Stdout, "not run: the saved plan") { // a replay whose fault is not triggered is unknown
		o.Code = 0
		return o, subtestSkipped
	}
	if m := subtestLine.FindStringSubmatch(o.Stdout); m != nil {
		return o, subtestResult(m[1])
	}
	return o, ""
}
