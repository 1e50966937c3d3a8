//go:build !unix

package child

import "os"

// TempDir creates a directory in parent, which the caller must remove.
func TempDir(parent string) (string, error) { return os.MkdirTemp(parent, tempPrefix) }
