//go:build integration

package goapi

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast"
	"github.com/holdfast-io/holdfast/impl/basic"
	"github.com/holdfast-io/holdfast/impl/redlock"
)

// withinVariable makes TestWithin run one of its configurations.
const withinVariable = "HOLDFAST_WITHIN_CASE"

func TestWithin(t *testing.T) {
	const file, saved = "bounds.yaml",
		"testdata/holdfast/TestWithin/within/payments/two-holders-after-clock-step+pause.yaml"
	cases := []struct {
		name   string
		config holdfast.Config
		passes bool
		want   string
	}{
		{"unsafe", holdfast.Config{Name: "payments", New: redlock.New, Nodes: 3, Within: file},
			false, `Config.Scenarios to "` + saved},
		{"replay", holdfast.Config{New: redlock.New, Quorum: true, Scenarios: []string{saved}, Seeds: 1,
			FailOn: holdfast.SeverityLimit},
			false, "updates: lost-update"},
		{"longer TTL", holdfast.Config{Name: "payments", New: basic.New, Within: file, TTL: 12 * time.Second},
			true, "payments within bounds"},
		{"beside the suite", holdfast.Config{New: basic.New, Within: file}, false, "--- PASS: TestWithin/calm"},
		{"beside scenarios", holdfast.Config{New: basic.New, Within: file, Scenarios: []string{"calm"}},
			false, "--- FAIL: TestWithin/within"},
		{"explored", holdfast.Config{New: basic.New, Within: file, Scenarios: []string{"calm"}, Seeds: 1},
			false, "--- PASS: TestWithin/calm"},
		{"missing file", holdfast.Config{New: basic.New, Within: "missing.yaml"}, false, "read bounds"},
	}
	dir := t.TempDir()
	const content = "{ttl: 10s, work: 5s, pause: 4s, clock-step: {by: 2s}}"
	if err := os.WriteFile(filepath.Join(dir, file), []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		switch os.Getenv(withinVariable) {
		case c.name:
			t.Setenv("HOLDFAST_TESTDATA", "")
			t.Setenv("HOLDFAST_QUICK", "1")
			if slices.Contains([]string{"explored", "unsafe", "longer TTL"}, c.name) {
				holdfast.ExploreWith(t, c.config)
			} else {
				holdfast.TestWith(t, c.config)
			}
		case "":
			cmd := exec.Command(self, "-test.run=^TestWithin$", "-test.v")
			cmd.Dir, cmd.Env = dir, append(os.Environ(), withinVariable+"="+c.name)
			if out, err := cmd.CombinedOutput(); (err == nil) != c.passes || !strings.Contains(string(out), c.want) {
				t.Errorf("%s: %v, want %q in:\n%s", c.name, err, c.want, out)
			}
		}
	}
}
