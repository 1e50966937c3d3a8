//go:build integration && linux

package goapi

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// go test passes a directory for the counters, and a test binary that is run by itself has none.
func TestCoverageKeepsTheFilterAndCountsTheRuns(t *testing.T) {
	address, binary := untouchedServer(t), filepath.Join(t.TempDir(), "covered.test")
	build := exec.Command("go", "test", "-c", "-cover", "-vet=off", "-o", binary, "./testdata/covered")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, dir := range []string{t.TempDir(), ""} {
		cmd := exec.Command(binary, "-test.gocoverdir="+dir)
		cmd.Env = append(os.Environ(), otherServerVariable+"="+address)
		out, _ := cmd.CombinedOutput()
		for _, want := range []string{"UNKNOWN", address, "coverage: 100.0%"} {
			if !strings.Contains(string(out), want) {
				t.Errorf("with the directory %q, want %q in\n%s", dir, want, out)
			}
		}
	}
}
