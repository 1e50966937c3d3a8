package outfile

import (
	"io/fs"
	"os"
	"path/filepath"
)

// RemoveAll is like [os.RemoveAll], but also removes the read-only directories that a user's program has left.
func RemoveAll(root string) error {
	if os.RemoveAll(root) == nil {
		return nil
	}
	// The second removal reports what could not be opened up.
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			_ = os.Chmod(path, 0o700)
		}
		return nil
	})
	return os.RemoveAll(root)
}
