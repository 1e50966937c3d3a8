//go:build !small

package cli

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// TestCommandsAreUnderstood parses every command in the documentation, whatever it needs
// to run. It also executes each "holdfast run" that needs only the simulator.
func TestCommandsAreUnderstood(t *testing.T) {
	checker := newCommandChecker(t)
	seen := map[string]bool{}
	for name, text := range manual.Pages(t, "..") {
		for _, script := range scripts(text) {
			calls, err := shellCalls(script)
			if err != nil {
				t.Errorf("%s: %s: %v", name, script, err)
			}
			for _, args := range calls {
				line := strings.Join(args, " ")
				seen[line] = true
				if err := checker.check(args); err != nil {
					t.Errorf("%s: %s: %v", name, line, err)
				}
			}
		}
	}
	if len(seen) < 120 {
		t.Errorf("found only %d commands", len(seen))
	}
	if !needs.Long() {
		return
	}
	t.Chdir(t.TempDir())
	for _, line := range slices.Sorted(maps.Keys(seen)) {
		args, ok := manual.Playable(line)
		if !ok || len(args) < 2 || args[0] != "run" || strings.ContainsAny(line, "./") || placeholder.MatchString(line) {
			continue
		}
		if r := invoke(t, append(args, "--quiet", "--out", "")...); r.code == exitUsage || r.code == 12 {
			t.Errorf("%s: exit code %d: %s", line, r.code, r.errs)
		}
	}
}
