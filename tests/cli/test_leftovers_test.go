//go:build linux && integration

package cli

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/checker/judge"
)

func TestKilledWorkersLeaveNoFiles(t *testing.T) {
	t.Parallel()
	env, dir, temp := needApplications(t), t.TempDir(), t.TempDir()
	prefix := filepath.Base(filepath.Dir(dir))
	others := "/dev/shm/" + prefix + "-of-another-program"
	put(t, others, "")
	t.Cleanup(func() { _ = os.Remove(others) })
	put(t, filepath.Join(dir, "job.py"), `
import _posixshmem, os, sys, tempfile
tempfile.mkstemp(dir=tempfile.mkdtemp())
tempfile.mkstemp(dir=tempfile.mkdtemp(dir='/dev/shm', prefix=sys.argv[1]))
try:
    _posixshmem.shm_open(f"/{sys.argv[1]}-new", os.O_CREAT | os.O_EXCL | os.O_RDWR)
except FileExistsError:
    pass
_posixshmem.shm_open(f"/{sys.argv[1]}-of-another-program", os.O_CREAT | os.O_RDWR)
print('created all of them')
os._exit(0) # like a killed worker, it cleans nothing up
`)
	testIn(t, dir, append(env, "TMPDIR="+temp), "--plan=0s,0s/10s", "--once", "created all",
		"--", "python3", "-S", "job.py", prefix).want(t, judge.ExitViolation, "created all of them")
	inTemp, _ := filepath.Glob(temp + "/*") // the patterns are valid
	inMemory, _ := filepath.Glob("/dev/shm/" + prefix + "*")
	if len(inTemp) > 0 || len(inMemory) != 1 || inMemory[0] != others {
		t.Errorf("%q and %q are left, want only %s", inTemp, inMemory, others)
	}
}

func TestAKilledSearchLeavesNoFiles(t *testing.T) {
	t.Parallel()
	env, dir, temp := needApplications(t), t.TempDir(), t.TempDir()
	prefix := "/dev/shm/" + filepath.Base(filepath.Dir(dir))
	left := func() []string {
		inTemp, _ := filepath.Glob(temp + "/*") // the patterns are valid
		inMemory, _ := filepath.Glob(prefix + "*")
		return append(inTemp, inMemory...)
	}
	t.Cleanup(func() {
		for _, path := range left() {
			_ = os.RemoveAll(path)
		}
	})
	put(t, filepath.Join(dir, "job.py"), `
import os, sys, tempfile
tempfile.mkstemp(dir=tempfile.mkdtemp(dir=tempfile.mkdtemp(prefix=sys.argv[1])))
os.open(sys.argv[1] + '-replaced', os.O_CREAT | os.O_EXCL)
open('ready', 'w')
while True: pass
`)
	addEnv := func(cmd *exec.Cmd) { cmd.Env = slices.Concat(cmd.Env, env, []string{"TMPDIR=" + temp}) }
	v := startWith(t, dir, addEnv, "test", "--out", "", "--", "python3", "-S", "job.py", prefix)
	v.timeout = time.Minute
	v.await("the worker", func() bool { _, err := os.Stat(filepath.Join(dir, "ready")); return err == nil })
	put(t, prefix+"-new", "another program's")
	if err := errors.Join(os.Rename(prefix+"-new", prefix+"-replaced"), v.cmd.Process.Kill()); err != nil {
		t.Fatal(err)
	}
	_ = v.cmd.Wait() // it was killed
	v.await("the removal of the scratch directory", func() bool {
		return !slices.ContainsFunc(left(), func(path string) bool { return strings.HasPrefix(path, temp) })
	})
	if got := left(); !slices.Equal(got, []string{prefix + "-replaced"}) {
		t.Errorf("%q are left, want only the file that was replaced", got)
	}
}
