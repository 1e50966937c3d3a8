package virtual

import (
	"fmt"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// userFiles lists the descriptors that this process has inherited beside its standard streams, as after
// "exec 3>log". Every start of a program shares them, so its copies may too. library/descriptors.c reads the list.
func userFiles() (list string) {
	entries, _ := os.ReadDir("/proc/self/fd") // without the list, such a program is only not copied
	for _, entry := range entries {
		fd, _ := strconv.Atoi(entry.Name())
		flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0)
		var stat unix.Stat_t
		if isPassedOn := fd > 2 && err == nil && flags&unix.FD_CLOEXEC == 0; isPassedOn && unix.Fstat(fd, &stat) == nil {
			list += fmt.Sprintf("/%d:%x:%x/", fd, stat.Dev, stat.Ino)
		}
	}
	return list
}
