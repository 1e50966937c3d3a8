//go:build integration

package cli

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/reports"
)

// A write error is never a success, but a finding takes precedence in the exit code.
func TestFullStdout(t *testing.T) {
	_, document, stored := results(t)
	page := filepath.Join(t.TempDir(), "page.html")
	for args, want := range map[string]int{
		"report " + stored:                           reports.ExitError,
		"report " + stored + " --png " + t.TempDir(): reports.ExitError,
		"check " + stored:                            reports.ExitError,
		"replay " + stored:                           reports.ExitError,
		"merge " + document:                          reports.ExitError,
		"list":                                       reports.ExitError,
		"list --json":                                reports.ExitError,
		"run calm --lock basic --out= --quiet":       reports.ExitError,
		"matrix --scenario calm --lock basic --out= --quiet --html " + page: reports.ExitError,
		"run calm --lock ttl-zero --out= --quiet":                           reports.ExitViolation,
		"matrix --scenario calm --lock ttl-zero --out= --quiet":             reports.ExitViolation,
		"gate --out= --quiet --config " + oneRun(t, "ttl-zero", "calm"):     reports.ExitViolation,
	} {
		var errs bytes.Buffer
		code := whole.execute(context.Background(), strings.Fields(args), strings.NewReader(""), full{}, &errs)
		if code != want || !strings.Contains(errs.String(), "no space left on device\nTry: free some disk space") {
			t.Errorf("%s: exit code %d, not %d\n%s", args, code, want, errs.String())
		}
	}
	if _, err := os.Stat(page); err != nil {
		t.Errorf("the page beside a full stdout: %v", err)
	}
}
