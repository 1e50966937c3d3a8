//go:build integration

package virtual

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

var neverSet atomic.Bool

// TestBusyHelper is a Go program that prints the line of a loop, and then stays in it.
func TestBusyHelper(*testing.T) {
	if os.Getenv("BUSY") == "" {
		return
	}
	_, file, line, _ := runtime.Caller(0)
	fmt.Printf("%s:%d\n", filepath.Base(file), line+3)
	time.Sleep(time.Second) // the output is delivered at a wait
	for !neverSet.Load() {
	}
}

func TestBusyLoopOfAGoProgramIsLocated(t *testing.T) {
	defer func(limit time.Duration) { maxCPUPerStep = limit }(maxCPUPerStep)
	maxCPUPerStep = time.Second
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	h := runProgram(t, Program{
		Args: []string{"/bin/sh", "-c", `exec "$0" -test.run=TestBusyHelper`, self}, Env: []string{"BUSY=1"},
		Application: &Application{ErrorLine: func(line string) { t.Log(line) }},
	})
	isBusy := h.err != nil && strings.Contains(h.err.Error(), "probably in a busy loop at ")
	if len(h.lines) != 1 || !isBusy || !strings.HasSuffix(h.err.Error(), h.lines[0]) {
		t.Errorf("it printed %q, and ended with: %v", h.lines, h.err)
	}
}

// The compiler resolves the registers and the system calls, and the linker finds what is missing.
func TestLibraryBuildsForArm64(t *testing.T) {
	const cc = "aarch64-linux-gnu-gcc"
	needs.Programs(t, cc)
	files, err := filepath.Glob("library/*.c")
	if err != nil {
		t.Fatal(err)
	}
	// Optimizing would take three times as long.
	strict := []string{"-O0", "-Werror", "-Wl,--no-undefined", "-o", filepath.Join(t.TempDir(), libraryFile)}
	args := slices.Concat(files, strings.Fields(flags), strict)
	if out, err := exec.Command(cc, args...).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
