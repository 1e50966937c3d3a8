package subprocess

import (
	"os"
	"syscall"
)

// tryLock reports whether it has locked a file. The lock ends with the process at the latest.
func tryLock(f *os.File) bool {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}
