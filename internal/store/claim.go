package store

import (
	"errors"
	"fmt"
	"time"
)

// ErrClaimed means that another run, in this or another process, is writing to the directory.
var ErrClaimed = errors.New("another run is writing to this directory; choose a different one with --out")

// Claim locks a directory until release is called or the process exits. The lock is held by the
// kernel and leaves no file behind, so a directory that can be claimed has no live owner.
func Claim(dir string) (release func(), err error) {
	release, err = lockDir(dir)
	if err != nil {
		return nil, fmt.Errorf("claim %s: %w", dir, err)
	}
	return release, nil
}

// AwaitClaim is like [Claim], but retries for up to timeout.
func AwaitClaim(dir string, timeout time.Duration) (release func(), err error) {
	for end := time.Now().Add(timeout); ; time.Sleep(5 * time.Millisecond) {
		release, err = Claim(dir)
		if !errors.Is(err, ErrClaimed) || time.Now().After(end) {
			return release, err
		}
	}
}
