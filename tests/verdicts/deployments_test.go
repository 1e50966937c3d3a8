//go:build linux && long

package verdicts

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/tests/internal/incidents"
)

// TestDeployments tests six services that a language model has written from the manual alone, each with one bug that
// $FIXED removes. The causes and the lines are model-labelled.
func TestDeployments(t *testing.T) {
	for _, want := range []struct{ name, cause, line string }{
		{"billing", "work-interrupted", "app.py:32"},
		{"exports", "work-outlasts-lease", "app.py:31"},
		{"giftcards", "lock-ends-with-statement", "app.py:27"},
		{"orders", "queued-before-commit", "app.py:22"},
		{"reminders", "claim-ignored", "app.py:37"},
		{"wallet", "different-locks", "app.py:47"},
	} {
		t.Run(want.name, func(t *testing.T) {
			shared := filepath.Join(root, "tests/verdicts/testdata/deployments")
			dir := filepath.Join(shared, want.name)
			dependOn(t, shared, dir)
			env, _ := incidents.Prepare(t, root, incidents.Dir, "")
			env = append(env, "PYTHONPATH="+shared+":"+filepath.Join(root, incidents.Dir, "lib"))
			args := []string{"test", "--config", "holdfast.yaml", "--quick", "--first", "--quiet", "--out", ""}

			broken := command(t, dir, append(env, "FIXED=0"), args...)
			broken.verify(t, broken.checkCode(reports.ExitViolation))
			for _, text := range []string{want.cause + "\n", "  at " + want.line + "\n"} {
				if !strings.Contains(broken.Stdout, text) {
					t.Errorf("the report lacks %q:\n%s", text, broken.Output())
				}
			}
			fixed := command(t, dir, append(env, "FIXED=1"), args...)
			fixed.verify(t, fixed.checkCode(reports.ExitExpected))
		})
	}
}
