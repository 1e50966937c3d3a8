//go:build integration

package adapter_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// In each runtime, the usual sources of tokens differ between the clients of a run. Those without a process ID give the
// same values when the adapters are started again with the same seed.
func TestClientsDrawTheirOwnValues(t *testing.T) {
	const clients = 5 // of the scenario calm
	for runtime, c := range map[string]struct{ build, command string }{
		"python3": {"", "python3 $SOURCES/sources.py"},
		"node":    {"", "node $SOURCES/sources.js"},
		"ruby":    {"", "ruby $SOURCES/sources.rb"},
		"php":     {"", "php $SOURCES/sources.php"},
		"javac":   {`javac -J-XX:TieredStopAtLevel=1 -d "$BUILT" Sources.java`, "java -cp $BUILT Sources"},
		"rustc":   {`rustc --edition 2024 --out-dir "$BUILT" sources.rs`, "$BUILT/sources"},
		"go":      {`CGO_ENABLED=0 go build -o "$BUILT"`, "$BUILT/sources"},
	} {
		t.Run(runtime, func(t *testing.T) {
			needs.Programs(t, runtime)
			sources, err := filepath.Abs("testdata/sources")
			if err != nil {
				t.Fatal(err)
			}
			t.Setenv("SOURCES", sources)
			t.Setenv("BUILT", t.TempDir())
			build := exec.Command("sh", "-c", c.build)
			build.Dir = sources
			if out, err := build.CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			first, second := drawnBy(t, c.command), drawnBy(t, c.command)
			for source, values := range first {
				if !strings.HasSuffix(source, "pid") && !slices.Equal(values, second[source]) {
					t.Errorf("%s does not repeat: %q, and then %q", source, values, second[source])
				}
				// The locks of a run are opened within a millisecond.
				different := len(slices.Compact(slices.Sorted(slices.Values(values))))
				if different < clients && source != "open/milliseconds" {
					t.Errorf("clients share %s: %q", source, values)
				}
			}
		})
	}
}

// drawnBy runs a program of testdata/sources as an adapter, and returns the values of each source.
func drawnBy(t *testing.T, command string) map[string][]string {
	t.Helper()
	var words []string
	for word := range strings.FieldsSeq(command) {
		words = append(words, strconv.Quote(os.ExpandEnv(word)))
	}
	path := filepath.Join(t.TempDir(), "mine.yaml")
	if err := os.WriteFile(path, []byte("command: ["+strings.Join(words, ", ")+"]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if r := runCalm(t, path); r.Error != "" {
		t.Fatal(r.Error)
	}
	text, err := os.ReadFile(filepath.Join(filepath.Dir(path), "drawn"))
	if err != nil {
		t.Fatal(err)
	}
	drawn := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		source, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		drawn[source] = append(drawn[source], value)
	}
	if drawn["open/pid"] == nil {
		t.Fatalf("no lock was opened: %q", text)
	}
	return drawn
}
