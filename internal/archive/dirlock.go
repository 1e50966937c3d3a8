package archive

import (
	"errors"
	"fmt"
	"time"
)

// ErrLocked means that another run, in this or another process, is writing to the directory.
var ErrLocked = errors.New("another run is writing to this directory; choose a different one with --out")

// LockDir locks a directory until release is called or the process exits. The lock is held by the
// kernel and leaves no file behind, so a directory that can be locked has no live owner.
func LockDir(dir string) (release func(), err error) {
	release, err = lockDir(dir)
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	return release, nil
}

// AwaitDirLock is like [LockDir], but retries for up to timeout.
func AwaitDirLock(dir string, timeout time.Duration) (release func(), err error) {
	for end := time.Now().Add(timeout); ; time.Sleep(5 * time.Millisecond) {
		release, err = LockDir(dir)
		if !errors.Is(err, ErrLocked) || time.Now().After(end) {
			return release, err
		}
	}
}
