//go:build !linux

package dbcache

import "io/fs"

// versionOf is weaker than on Linux, the only system on which migrations run.
func versionOf(info fs.FileInfo) version { return version{1, info.ModTime().UnixNano()} }
