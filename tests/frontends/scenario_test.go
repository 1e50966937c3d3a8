//go:build integration || long

package frontends

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/tests/internal/selfexec"
)

var (
	historyHash = regexp.MustCompile(`(?m)^sha256 +\S+`)
	runVerdict  = regexp.MustCompile(`(?m)^(PASS|VIOLATION|UNKNOWN)\b`)
)

// TestScenarioAnswersAgree runs one scenario with one seed through each front end that can do that.
func TestScenarioAnswersAgree(t *testing.T) {
	if path := os.Getenv(scenarioVariable); path != "" {
		// Like run and a suite file, the test is to fail on every unexpected finding.
		holdfast.TestWith(t, holdfast.Config{
			Scenarios: []string{path}, Seeds: 1, New: constructor(), FailOn: holdfast.SeverityLimit,
		})
		return
	}
	for _, c := range []struct {
		name, lock, scenario string
		want                 expectation
	}{
		{"sound", "reference", "long-work", expectation{result: passed}},
		{"dismissed suspicion", leaseInScore, "short-work", expectation{result: passed}},
		{"bug", "release-without-owner-check", "long-work", expectation{failed, "BUG"}},
		{"limit", "basic", "long-work", expectation{failed, "LIMIT"}},
		{"never held", neverHeld, "short-work", expectation{failed, "BUG"}},
		{"unknown", "basic", "unmet-coverage", expectation{result: unknown}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(filepath.Join("testdata", c.scenario+".yaml"))
			if err != nil {
				t.Fatal(err)
			}
			hashes := map[string]string{} // by program
			for _, cpus := range []string{"GOMAXPROCS=1", "GOMAXPROCS=4"} {
				env := []string{cpus, lockVariable + "=" + c.lock}
				r := selfexec.Run(t, workDir(t, c.lock, text), append(env, scenarioVariable+"=./scenario.yaml"), "-test.run=^TestScenarioAnswersAgree$")
				want := goTestAnswer(r)
				want.pin(t, c.want, r)
				for _, program := range programsOf(c.lock) {
					hash := verifyCommands(t, workDir(t, c.lock, text), append(env, programVariable+"="+program), c.lock, want)
					if first, ok := hashes[program]; ok && hash != first {
						t.Errorf("%s: the history depends on GOMAXPROCS", program)
					}
					hashes[program] = hash
				}
			}
		})
	}
}

// workDir returns a directory with a scenario, and a suite that runs it against a lock.
func workDir(t *testing.T, lock string, scenario []byte) string {
	t.Helper()
	dir := t.TempDir()
	suite := fmt.Appendf(nil, "seeds: 1\nruns:\n  - locks: [%s]\n    scenarios: [./scenario.yaml]\n", lock)
	for name, text := range map[string][]byte{"scenario.yaml": scenario, "holdfast.yaml": suite} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// verifyCommands runs gate, run, check and replay, and returns the hash of their history.
func verifyCommands(t *testing.T, dir string, env []string, lock string, want answer) string {
	t.Helper()
	who := strings.Join(env, " ")
	gate := selfexec.Run(t, dir, env, "gate", "--config", "holdfast.yaml", "--quiet", "--out", "")
	commandAnswer(gate).verify(t, who+" gate", want, gate)

	run := selfexec.Run(t, dir, env, "run", "./scenario.yaml", "--lock", lock, "--quiet", "--report", "never")
	commandAnswer(run).verify(t, who+" run", want, run)

	stored := filepath.Join("runs", "scenario", lock, "sim-1")
	check := selfexec.Run(t, dir, env, "check", stored)
	commandAnswer(check).verify(t, who+" check", want, check)

	// The exit code of replay reports whether the history is the same, so its verdict is read from the text.
	replay := selfexec.Run(t, dir, env, "replay", stored)
	results := map[string]string{"PASS": passed, "VIOLATION": failed, "UNKNOWN": unknown}
	answer{results[runVerdict.FindString(replay.Stdout)], findingsIn(replay.Stdout)}.verify(t, who+" replay", want, replay)

	hash := historyHash.FindString(run.Stdout)
	if hash == "" || replay.Code != 0 || historyHash.FindString(check.Stdout) != hash || historyHash.FindString(replay.Stdout) != hash {
		t.Errorf("%s: run, check and replay do not have one history:\n%s%s%s", who, run.Output(), check.Output(), replay.Output())
	}
	return hash
}
