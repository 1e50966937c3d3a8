package cli

import (
	"os"
	"regexp"
	"testing"
)

// failing is a suite with new findings: no built-in scenario is about the lock.
const failing = "runs:\n  - {locks: [basic, release-without-owner-check], scenarios: [calm, slow-work], seeds: 2}\n"

// oneRun returns the path of a suite that runs one scenario once for each of the comma-separated locks.
func oneRun(t *testing.T, locks, scenario string) string {
	t.Helper()
	return write(t, "suite.yaml", "runs: [{locks: ["+locks+"], scenarios: ["+scenario+"], seeds: 1}]\n")
}

// chdirToSuite writes a suite to a new directory and changes to it.
func chdirToSuite(t *testing.T, suite string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"holdfast.yaml": suite, "never-fires.yaml": neverFires} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// times matches all that may differ between two gates of one suite.
var times = regexp.MustCompile(`"wall_seconds": [0-9.e-]+|time="[0-9.]+"|[0-9.]+m?s wall`)

func read(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
