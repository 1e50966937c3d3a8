package cli

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

const oneRandomRun = "random-faults --nemesis slow --ttl 10s --time-limit 9s"

func TestOnlyTheRunsThatHaveFailedAreRepeated(t *testing.T) {
	for _, c := range []struct{ line, lastRun, want string }{
		{"run SCENARIO --seeds 13", "brief/basic/sim-13", "12 of 13 runs are already done"},
		{"run " + oneRandomRun + " --seeds 2", "random-faults/basic/sim-ttl10s-slow-9s-2", "1 of 2 runs"},
	} {
		root := t.TempDir()
		args, blocker := batchIn(t, root, c.line), filepath.Join(root, c.lastRun)
		put(t, blocker, "")
		invoke(t, args...).want(t, judge.ExitError)
		if err := os.Remove(blocker); err != nil {
			t.Fatal(err)
		}
		if again := invoke(t, args...); !strings.Contains(again.errs, c.want) {
			t.Errorf("%s has started over: %s", c.line, again.errs)
		}
		if isDirectory(filepath.Join(root, unfinishedDir)) {
			t.Errorf("%s has kept its checkpoint", c.line)
		}
	}
}

// batchIn returns a command line that stores its runs in root. SCENARIO stands for a short one.
func batchIn(t *testing.T, root, line string) []string {
	t.Helper()
	brief := write(t, "brief.yaml", "name: brief\nabout: One client takes the lock.\nclients: 1\nlength: 0.3ttl\n")
	args := strings.Fields(strings.Replace(line, "SCENARIO", brief, 1))
	return append(args, "--lock", "basic", "--quiet", "--report", "never", "--out", root)
}

func TestAFullDiskEndsTheCommand(t *testing.T) {
	if runtime.GOOS != "linux" {
		needs.NotApplicable(t, "only Linux has /dev/full")
	}
	for _, c := range []struct{ line, firstRun string }{
		{"run SCENARIO --seeds 1000", "brief/basic/sim-1"},
		{"run " + oneRandomRun + " --seeds 1000", "random-faults/basic/sim-ttl10s-slow-9s-1"},
	} {
		root := t.TempDir()
		dir := filepath.Join(root, c.firstRun)
		put(t, filepath.Join(dir, "other"), "")
		if err := os.Symlink("/dev/full", filepath.Join(dir, archive.RunFile)); err != nil {
			t.Fatal(err)
		}
		invoke(t, batchIn(t, root, c.line)...).want(t, judge.ExitError, "the disk is full")
		if last := strings.TrimSuffix(dir, "1") + "1000"; isDirectory(last) {
			t.Errorf("%s has gone on to its last run", c.line)
		}
		if !isDirectory(filepath.Join(root, unfinishedDir)) {
			t.Errorf("%s has deleted its checkpoint", c.line)
		}
	}
}

func TestAdaptersAreNotResumed(t *testing.T) {
	job := archive.Job{Scenario: "random-faults", Lock: write(t, "mine.yaml", "command: mine\n"), TimeLimit: 1}
	if canResume(t.TempDir(), []archive.Job{job}) {
		t.Error("there is a checkpoint")
	}
}
