package simulator

import (
	"os"
	"strconv"
	"strings"
	"syscall"

	"github.com/holdfast-io/holdfast/internal/system/offline"
)

// hasSockets reports whether the process has a socket besides its standard streams and holdfast's own.
func hasSockets() bool {
	const dir = "/proc/self/fd/"
	files, _ := os.ReadDir(dir)
	for _, f := range files {
		target, _ := os.Readlink(dir + f.Name()) // it may have been closed since
		fd, _ := strconv.Atoi(f.Name())
		if fd > 2 && strings.HasPrefix(target, "socket:") && !isSocketPair(fd) && !offline.OwnsSocket(fd) {
			return true
		}
	}
	return false
}

// isSocketPair reports whether both ends of a socket lack a name. Those lead to the programs and servers in virtual
// time that earlier runs have left for later ones.
func isSocketPair(fd int) bool {
	isUnnamed := func(address syscall.Sockaddr, err error) bool {
		unix, ok := address.(*syscall.SockaddrUnix)
		return err == nil && ok && strings.Trim(unix.Name, "@") == ""
	}
	return isUnnamed(syscall.Getsockname(fd)) && isUnnamed(syscall.Getpeername(fd))
}
