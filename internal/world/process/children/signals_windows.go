package children

import (
	"errors"
	"syscall"
)

// Windows cannot stop processes with signals. Features that need that are rejected there; this file only
// lets the package compile.
const (
	sigStop syscall.Signal = 19
	sigCont syscall.Signal = 18
)

func setProcessGroup(*syscall.SysProcAttr) {}

func kill(int, syscall.Signal) error { return errors.ErrUnsupported }
