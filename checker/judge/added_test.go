package judge

import (
	"testing"

	"github.com/holdfast-io/holdfast/checker/checks"
)

// The same run is made by the automatic suite, and then by a suite file that is added to it.
func TestAnAddedCaseIsJudgedAsInItsFile(t *testing.T) {
	for name, c := range map[string]struct {
		result     string
		failOn     checks.Severity
		alone, all int
	}{
		"a limit":                 {overrun, "", ExitExpected, ExitViolation},
		"a limit, with --fail-on": {overrun, checks.Bug, ExitExpected, ExitExpected},
		"an unknown check":        {"updates unknown", "", ExitExpected, ExitUnknown},
		"a bug":                   {deleted, "", ExitViolation, ExitViolation},
	} {
		r := evaluated(Report{Mode: ModeAuto, FailOn: checks.Bug}, runOf("s", c.result))
		alone, added := r.ExitCode, r.Cases[0]
		added.Index, added.Added = 1, Addition{File: "holdfast.yaml", FailOn: c.failOn}
		r.Cases = append(r.Cases, added)
		r.Evaluate()
		if alone != c.alone || r.ExitCode != c.all {
			t.Errorf("%s: the exit codes are %d and %d, want %d and %d", name, alone, r.ExitCode, c.alone, c.all)
		}
		r.Adopt(&Baseline{Findings: r.Acceptable()})
		if r.ExitCode != ExitExpected || len(r.Vanished) > 0 {
			t.Errorf("%s: exit code %d with the updated baseline %+v", name, r.ExitCode, r.Baseline.Findings)
		}
	}
}
