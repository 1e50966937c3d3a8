package archive

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

const (
	deleteOnClose = 0x04000000        // FILE_FLAG_DELETE_ON_CLOSE
	inUse         = syscall.Errno(32) // ERROR_SHARING_VIOLATION
)

// lockDir exclusively opens a delete-on-close file. Windows cannot lock a directory, and an open file
// inside it would prevent its removal, so the file is in the temporary directory, named after the path.
func lockDir(dir string) (release func(), err error) {
	path, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256([]byte(strings.ToLower(path)))
	name, err := syscall.UTF16PtrFromString(filepath.Join(os.TempDir(), fmt.Sprintf("holdfast-claim-%x", sum[:12])))
	if err != nil {
		return nil, err
	}
	h, err := syscall.CreateFile(name, syscall.GENERIC_WRITE, 0, nil, syscall.OPEN_ALWAYS, syscall.FILE_ATTRIBUTE_NORMAL|deleteOnClose, 0)
	if errors.Is(err, inUse) || errors.Is(err, syscall.ERROR_ACCESS_DENIED) { // or it is just being deleted
		return nil, ErrLocked
	}
	if err != nil {
		return nil, err
	}
	release = func() { _ = syscall.CloseHandle(h) } // nothing was written
	if _, err := os.Stat(dir); err != nil {
		release()
		return nil, err
	}
	return release, nil
}
