package child

import (
	"errors"
	"sync"

	"golang.org/x/sys/unix"
)

// tiedGroups has the groups whose tie has not been cut.
var tiedGroups sync.Map

// Tie makes the kernel kill a process group when this process exits or cut is called. The parent-death
// signal is not enough, because it does not reach grandchildren.
//
// A socket can signal a group when its peer is closed. This process holds both ends of a pair, so
// that whichever is closed first is reported by the other. Where the kernel refuses, the group
// runs untied.
func Tie(group int) (cut func()) {
	tiedGroups.Store(group, nil)
	cutSocket := tie(-group)
	return func() {
		tiedGroups.Delete(group)
		cutSocket()
	}
}

// ReapTied kills the groups of [Tie] and waits for this process's children in them. Call it just before exiting. The
// kernel would kill them too, but it adds their CPU time to this process's only if they are waited for.
func ReapTied() {
	var killed []int
	for key := range tiedGroups.Range {
		// A group without a child of this process has ended, and its ID may be another's by now.
		group := key.(int)
		if unix.Waitid(unix.P_PGID, group, new(unix.Siginfo), unix.WEXITED|unix.WNOHANG|unix.WNOWAIT, nil) == nil {
			_ = unix.Kill(-group, unix.SIGKILL) // it may have exited
			killed = append(killed, group)
		}
	}
	for _, group := range killed {
		Reap(-group)
	}
}

// Reap waits for a killed process, or for a group if pid is negative, as far as they are this process's children.
func Reap(pid int) {
	for {
		if _, err := unix.Wait4(pid, nil, 0, nil); err != nil && !errors.Is(err, unix.EINTR) {
			return
		}
	}
}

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
