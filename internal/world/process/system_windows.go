package process

import (
	"errors"
	"syscall"
	"time"
)

// This world does not run on Windows, as [Available] reports. These stubs only let the package compile.

var began = time.Now()

// Monotonic is the time since this process began.
func Monotonic() int64 { return int64(time.Since(began)) }

func asUser(string, string) (*syscall.SysProcAttr, error) { return nil, errors.ErrUnsupported }

func removeSegment(int) error { return errors.ErrUnsupported }

func processGroup(int) (int, error) { return 0, errors.ErrUnsupported }
