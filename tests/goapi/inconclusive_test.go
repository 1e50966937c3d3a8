//go:build integration

package goapi

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/reference"
)

// TestHeadlineClaimsOnlyWhatRan reads the report of a child process.
func TestHeadlineClaimsOnlyWhatRan(t *testing.T) {
	const variable, partial = "HOLDFAST_HEADLINE_SCENARIOS", "left out by -run or -skip"
	if list := os.Getenv(variable); list != "" {
		holdfast.TestWith(t, holdfast.Config{Scenarios: filepath.SplitList(list), Seeds: 1, New: reference.New})
		return
	}
	unmet := filepath.Join(t.TempDir(), "unmet.yaml")
	if err := os.WriteFile(unmet, []byte("name: unmet\nabout: Needs too many grants.\nclients: 2\ncoverage: {acquires-before: 1000}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	both := unmet + string(filepath.ListSeparator) + "calm"
	for _, c := range []struct {
		scenarios, subtest string
		passes             bool
		want, not          string
	}{
		{unmet, "", false, "UNKNOWN  not fully tested", "PASSED"},
		{both, "", false, "--- FAIL: " + t.Name() + "/unmet", partial},
		{both, "/calm", true, partial, "NOT TESTED"},
	} {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$"+c.subtest)
		cmd.Env = append(os.Environ(), variable+"="+c.scenarios)
		out, err := cmd.CombinedOutput()
		if (err == nil) != c.passes || !strings.Contains(string(out), c.want) || strings.Contains(string(out), c.not) {
			t.Errorf("%s%s: %v, want %q and not %q in:\n%s", c.scenarios, c.subtest, err, c.want, c.not, out)
		}
	}
}
