package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// prepare puts a redis-server on the PATH and returns the file that the fixtures log to.
func prepare(t *testing.T) (ran string) {
	race.Never(t, "it runs go test")
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "redis-server"), []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
	t.Setenv("HOLDFAST_LONG", "")
	t.Setenv("RAN", filepath.Join(dir, "ran"))
	return os.Getenv("RAN")
}

// check runs r and compares its success and its output, which it returns.
func check(t *testing.T, r *runner, args string, ok bool, want ...string) string {
	t.Helper()
	var out strings.Builder
	r.out = &out
	if err := r.run(t.Context(), strings.Fields(args)); (err == nil) != ok || err != nil && !errors.Is(err, errFailed) {
		t.Errorf("%s: %v, want success: %v\n%s", args, err, ok, &out)
	}
	for _, w := range want {
		if !strings.Contains(out.String(), w) {
			t.Errorf("%s: output lacks %q\n%s", args, w, &out)
		}
	}
	return out.String()
}

func TestEachTestRunsOnceWithoutTheRaceDetector(t *testing.T) {
	needs.Programs(t, "cc") // for the race detector
	ran := prepare(t)
	r := &runner{ci: true, record: filepath.Join(t.TempDir(), "record")}
	check(t, r, "test ./testdata/declared", true, "a  table\n\nok  \t", "(needs more than Go):\n  ./internal/cmd/testrun/testdata/declared: TestProgram\n",
		"TestSlow TestVerdicts/...", "TestShortened", "\n4 passed, 0 failed, 6 skipped\n")
	check(t, r, "integration ./testdata/declared", true, `(only in "make long")`, "(unknown verdicts)", "\n8 passed, 0 failed, 2 skipped\n")
	log, err := os.ReadFile(ran)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"TestPlain:short", "TestNoRace:short", "TestShortened:short", "TestPlain:race", "TestProgram:race",
		"TestSlow:full", "TestShortened:full", "TestVerdicts/slow:full", "TestAlone:full",
	}
	if got := strings.Fields(string(log)); !slices.Equal(got, want) {
		t.Errorf("ran %v, want %v", got, want)
	}
}

func TestSubtestsOfATestThatWaitsForAnIdleMachineRun(t *testing.T) {
	prepare(t)
	t.Setenv(needs.GoOnlyEnv, "")
	t.Setenv(needs.BusyEnv, "")
	r := &runner{ci: true, record: filepath.Join(t.TempDir(), "record")}
	check(t, r, "test ./testdata/alone", true, "1 passed, 0 failed, 1 skipped")
	check(t, r, "integration ./testdata/alone", true, "2 passed, 0 failed, 0 skipped")
}

func TestSequentialPackagesSkipTheRaceDetector(t *testing.T) {
	prepare(t)
	check(t, &runner{ci: true}, "integration ./testdata/sequential", true, "1 passed, 0 failed, 0 skipped")
}

func TestUndeclaredSkipFailsOnlyInCI(t *testing.T) {
	needs.Programs(t, "cc") // for the race detector
	prepare(t)
	check(t, &runner{ci: true}, "integration ./testdata/undeclared", false, "not today", "TestSkips/sub", "TestBehindTag", "2 passed, 2 failed, 0 skipped")
	check(t, &runner{}, "integration ./testdata/undeclared", true, "would fail in CI", "2 passed, 0 failed, 2 skipped")
}

func TestFailuresAreReported(t *testing.T) {
	prepare(t)
	out := check(t, &runner{}, "test ./testdata/undeclared ./testdata/crash ./testdata/broken", false,
		`"redis-server": executable file not found`, "last words", "crash: TestExits", "undefined: missing", "2 passed, 3 failed, 2 skipped")
	if strings.Contains(out, "not shown") {
		t.Errorf("output has the log of a test that passed:\n%s", out)
	}
	check(t, &runner{}, "test ./testdata/nowhere", false, "0 passed, 1 failed")
}
