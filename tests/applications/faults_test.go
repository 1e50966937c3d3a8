//go:build long

package applications

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// deliberateFaults each replace a piece of a file under internal/app. symptom is a part of the
// message with which the quick tests must expose the fault.
var deliberateFaults = []struct{ name, file, old, new, symptom string }{
	{
		"a foreign release is marked at the victim's acquire", "causes/ownership.go",
		`at(request, "w%d deleted`, `at(h.Acquire, "w%d deleted`, "the answer has changed",
	},
	{
		"a stale read is marked at the read", "causes/races.go",
		`at(action, "w%d read`, `at(read, "w%d read`, "the answer has changed",
	},
	{
		"a step has the line of its worker's acquire", "facts/lines.go",
		"cmp.Or(line, f.Events[h.Acquire].Line)", "cmp.Or(f.Events[h.Acquire].Line, line)",
		"the answer has changed",
	},
	{
		"a stale read is called an old snapshot", "causes/table.go",
		`ID: "stale-read"`, `ID: "old-snapshot"`, "the answer has changed",
	},
	{
		"a rerun after a release is taken for one after an expiry", "causes/table.go",
		"refines(Race, rerunAfterRelease)", "refines(Race, rerunAfterExpiry)", "the answer has changed",
	},
	{
		"long work is taken for a rejected renewal", "facts/lapse.go",
		`if f.Rejection(h) != "" {`, `if f.Rejection(h) == "" {`, "the answer has changed",
	},
	{
		"a foreign release is only a limit", "causes/table.go",
		`ID: ForeignRelease, Severity: checks.Bug`, `ID: ForeignRelease, Severity: checks.Limit`,
		"the bug is missed",
	},
	{
		"a worker's own renewal is a foreign extension", "facts/key_leases.go",
		"case worker == h.Worker || !hasLease", "case !hasLease", "--- FAIL: TestLeases/grants",
	},
	{
		"an expired lease is judged although the invariant holds", "causes/leases.go",
		"	case broken:\n", "	case broken, intact:\n", "is accused",
	},
	{
		"a scheduler that never ends waits for ever", "causes/waiting.go",
		"!f.KeepsRunning(worker) && hadTime", "true || hadTime", "is accused",
	},
}

// TestDeliberateFaultsAreCaught verifies that the quick tests guard the rules.
func TestDeliberateFaultsAreCaught(t *testing.T) {
	needs.Programs(t, "go")
	for _, fault := range deliberateFaults {
		t.Run(fault.name, func(t *testing.T) {
			file := filepath.Join(root, "internal/app", fault.file)
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if n := strings.Count(string(source), fault.old); n != 1 {
				t.Fatalf("%s has %q %d times, want once", fault.file, fault.old, n)
			}
			overlay := overlayOf(t, file, strings.Replace(string(source), fault.old, fault.new, 1))
			quickTests := exec.Command("go", "test", "-vet=off", "-overlay", overlay, ".", "../../internal/app/facts")
			out, err := quickTests.Output()
			if err == nil || !strings.Contains(string(out), fault.symptom) {
				t.Errorf("want a failure with %q, got %v:\n%.2000s", fault.symptom, err, out)
			}
			t.Logf("%d pairs fail", strings.Count(string(out), "--- FAIL: TestStoredTraces/"))
		})
	}
}

// overlayOf returns the value of -overlay that replaces the text of a file.
func overlayOf(t *testing.T, file, text string) string {
	t.Helper()
	dir := t.TempDir()
	replacement, overlay := filepath.Join(dir, "replacement.go"), filepath.Join(dir, "overlay.json")
	description, _ := json.Marshal(map[string]any{"Replace": map[string]string{file: replacement}}) // only strings
	for name, content := range map[string]string{replacement: text, overlay: string(description)} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return overlay
}
