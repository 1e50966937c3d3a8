package virtual

import (
	"errors"
	"fmt"
	"runtime"
)

// ErrUnable is wrapped by errors that mean that a program cannot run in virtual time, on this
// machine or at all. They imply nothing about its lock.
var ErrUnable = errors.New("this program cannot run in virtual time")

// ErrBusy is wrapped by the error for a program that computes for too long between two waits.
var ErrBusy = errors.New("probably in a busy loop")

func unable(format string, args ...any) error {
	return fmt.Errorf("%w: %s; use --on process to run it against real servers", ErrUnable, fmt.Sprintf(format, args...))
}

func errPlatform() error {
	return fmt.Errorf("%w: it needs Linux on x86-64 or arm64, and this is %s on %s; use holdfast's container image (docs/limits.md#virtual-time)",
		ErrUnable, runtime.GOOS, runtime.GOARCH)
}
