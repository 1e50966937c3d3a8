package dbcache

import (
	"io/fs"
	"syscall"
)

func versionOf(info fs.FileInfo) version {
	status := info.Sys().(*syscall.Stat_t)
	if !info.Mode().IsRegular() {
		return version{Inode: status.Ino}
	}
	return version{status.Ino, status.Ctim.Nano()}
}
