package child

import "golang.org/x/sys/unix"

// Tie makes the kernel kill a process group when this process exits or cut is called. The parent-death
// signal is not enough, because it does not reach grandchildren.
//
// A socket can signal a group when its peer is closed. This process holds both ends of a pair, so
// that whichever is closed first is reported by the other. Where the kernel refuses, the group
// runs untied.
func Tie(group int) (cut func()) { return tie(-group) }

// TieProcess is [Tie] for one process, in whichever group it is by then.
func TieProcess(pid int) (cut func()) { return tie(pid) }

func tie(owner int) (cut func()) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return func() {}
	}
	for _, fd := range pair {
		for _, set := range [][2]int{{unix.F_SETOWN, owner}, {unix.F_SETSIG, int(unix.SIGKILL)}, {unix.F_SETFL, unix.O_ASYNC}} {
			_, _ = unix.FcntlInt(uintptr(fd), set[0], set[1])
		}
	}
	return func() { _, _ = unix.Close(pair[0]), unix.Close(pair[1]) }
}
