//go:build integration || long

package frontends

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/tests/internal/selfexec"
)

// TestSearchAnswersAgree runs the searches on one CPU. In a child process it is the user's test.
func TestSearchAnswersAgree(t *testing.T) {
	if os.Getenv(lockVariable) != "" {
		holdfast.TestWith(t, config())
		return
	}
	t.Run("bug", func(t *testing.T) {
		verifySearches(t, "release-without-owner-check", expectation{failed, "BUG"}, "GOMAXPROCS=1", ownProgram)
	})
	t.Run("never held", func(t *testing.T) {
		verifySearches(t, neverHeld, expectation{failed, "BUG"}, "GOMAXPROCS=1", ownProgram)
	})
	t.Run("unknown", func(t *testing.T) {
		verifySearches(t, undeclaredTTL, expectation{result: unknown}, "GOMAXPROCS=1", ownProgram)
	})
}

// A baseline that either front end has written accepts the same bug in the other.
func TestGoTestAndTheGateShareABaseline(t *testing.T) {
	dir := t.TempDir()
	const test, program = "-test.run=^TestSearchAnswersAgree$", programVariable + "=" + ownProgram
	for _, step := range []struct {
		baseline, env, want string
		args                []string
	}{
		{"test.json", "HOLDFAST_ACCEPT=1", "ACCEPTED BUG", []string{test, "-test.short"}},
		{"test.json", program, "1 bug (1 known)", []string{"gate", "--quick", "--out="}},
		{"gate.json", program, "ACCEPTED BUG", []string{"gate", "--update-baseline", "--out="}},
		{"gate.json", "HOLDFAST_ACCEPT=0", "1 bug (1 known)", []string{test, "-test.short"}},
	} {
		baseline := baselineVariable + "=" + filepath.Join(dir, step.baseline)
		env := []string{lockVariable + "=release-without-owner-check", baseline, step.env}
		r := selfexec.Run(t, dir, env, step.args...)
		if r.Code != 0 || !strings.Contains(r.Output(), step.want) {
			t.Fatalf("%q: exit code %d, want 0 and %q:\n%s", step.args, r.Code, step.want, r.Output())
		}
	}
}

// runCount matches the number of runs in a headline. A lock that probing rejects has none in go test.
var runCount = regexp.MustCompile(`\(\d+ runs\)`)

// bugs leaves out the less severe findings.
func (a answer) bugs() answer {
	a.findings = slices.DeleteFunc(slices.Clone(a.findings), func(f string) bool { return !strings.HasPrefix(f, "BUG ") })
	return a
}

// verifySearches verifies that go test gives the wanted result and bugs, that the gate agrees with
// it in all findings, and that explore, which runs other plans, finds the same bugs.
func verifySearches(t *testing.T, lock string, expected expectation, cpus string, programs ...string) {
	t.Parallel()
	env := []string{cpus, lockVariable + "=" + lock}
	test := selfexec.Run(t, t.TempDir(), env, "-test.run=^TestSearchAnswersAgree$")
	want := goTestAnswer(test).bugs()
	want.pin(t, expected, test)
	for _, program := range programs {
		env := append(env, programVariable+"="+program)
		gate := selfexec.Run(t, t.TempDir(), env, "gate", "--lock", lock, "--quiet", "--out", "")
		commandAnswer(gate).verify(t, program+" gate", goTestAnswer(test), gate)
		if got, want := runCount.FindString(gate.Stdout), runCount.FindString(test.Stdout); got != want && want != "" {
			t.Errorf("%s gate has %s, and go test %s", program, got, want)
		}

		explore := selfexec.Run(t, t.TempDir(), env, "explore", lock, "--drawn", "0", "--params=false", "--quiet", "--out", "")
		commandAnswer(explore).bugs().verify(t, program+" explore", want, explore)
	}
}
