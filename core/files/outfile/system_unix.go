//go:build unix

package outfile

import (
	"os"
	"syscall"
)

// duplicate returns a copy of a descriptor, which can be closed independently.
func duplicate(descriptor int, name string) (*os.File, error) {
	n, err := syscall.Dup(descriptor)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(n), name), nil
}

// writable is W_OK of access(2).
const writable = 2

func mayWrite(path string) error { return syscall.Access(path, writable) }
