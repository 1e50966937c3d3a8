//go:build integration

package outfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestWriteIntoADevice(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "full")
	if err := unix.Mknod(path, unix.S_IFCHR|0o666, int(unix.Mkdev(1, 7))); err != nil {
		needs.NotApplicable(t, "a device node cannot be made here: "+err.Error())
	}
	if f, err := os.OpenFile(path, os.O_WRONLY, 0); err != nil {
		needs.NotApplicable(t, "a device node cannot be opened here: "+err.Error())
	} else {
		_ = f.Close() // nothing was written
	}
	if err := Write(path, []byte("x")); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("writing to a full device: %v", err)
	}
	if info, err := os.Lstat(path); err != nil || info.Mode()&fs.ModeCharDevice == 0 {
		t.Errorf("the device is now %v (%v)", info.Mode(), err)
	}
	lists(t, dir, "full")
}
