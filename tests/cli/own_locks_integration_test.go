//go:build integration

package cli

import (
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/reports"
)

func TestGateFollowsTheConfig(t *testing.T) {
	t.Setenv(baselineVariable, filepath.Join(t.TempDir(), "baseline.json"))
	suite := oneRun(t, "ours, careful", "slow-work")
	gate := func(kind string, flags ...string) result {
		return runUserProgram(t, kind, append([]string{"gate", "--config", suite, "--lock", "ours"}, flags...)...)
	}
	gate("lenient").want(t, reports.ExitExpected, "LIMIT")
	gate("lenient", "--fail-on", "limit").want(t, reports.ExitViolation)
	gate("lenient", "--lock", "careful").want(t, reports.ExitViolation)
	gate("baseline").want(t, reports.ExitViolation, "ignoring Config.Baseline")
	gate("baseline", "--update-baseline")
	gate("baseline").want(t, reports.ExitExpected).lacks(t, "ignoring")
}
