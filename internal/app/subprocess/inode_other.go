//go:build !unix

package subprocess

import "io/fs"

// inodeOf is never called, because programs run in virtual time only on Linux.
func inodeOf(fs.FileInfo) uint64 { return 0 }
