//go:build unix

package outfile

import (
	"os"
	"syscall"
)

// duplicate is a descriptor of this process as a file that can be closed by itself.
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
