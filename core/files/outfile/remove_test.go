package outfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestReadOnlyDirectoriesAreRemoved(t *testing.T) {
	if os.Geteuid() <= 0 {
		needs.NotApplicable(t, "permissions restrict neither root nor Windows")
	}
	root := filepath.Join(t.TempDir(), "root")
	inner := filepath.Join(root, "read-only", "closed")
	for _, err := range []error{
		os.MkdirAll(filepath.Join(inner, "last"), 0o700), os.Chmod(inner, 0), os.Chmod(filepath.Dir(inner), 0o500),
		RemoveAll(root),
	} {
		if err != nil {
			t.Error(err)
		}
	}
	if _, err := os.Lstat(root); err == nil {
		t.Error("the directory is still there")
	}
}
