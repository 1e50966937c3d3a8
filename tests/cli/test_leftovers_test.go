//go:build integration

package cli

import (
	"os"
	"path/filepath"
	"testing"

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
