package subprocess

import (
	"fmt"
	"runtime"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// filteredThread starts processes whose every connect call waits for this process's permission.
// They inherit the thread's seccomp filter; see seccomp_unotify(2).
type filteredThread struct {
	// Mutex is held by the command that answers the notifications.
	sync.Mutex
	work chan func()
	done chan struct{}
	// listener receives the notifications. It is 0 until the filter is installed.
	listener int
}

// sharedThread must first be called outside a simulation.
var sharedThread = sync.OnceValue(func() *filteredThread {
	t := &filteredThread{work: make(chan func()), done: make(chan struct{})}
	// It lives as long as the process: the end of a thread kills the programs that it once started.
	go func() {
		runtime.LockOSThread()
		for work := range t.work {
			work()
			t.done <- struct{}{}
		}
	}()
	return t
})

// forkExec is [syscall.ForkExec] under the filter.
func (t *filteredThread) forkExec(args []string, attr *syscall.ProcAttr) (pid int, err error) {
	t.work <- func() {
		if t.listener == 0 {
			t.listener, err = installFilter()
		}
		if err == nil {
			pid, err = syscall.ForkExec(args[0], args, attr)
		}
	}
	<-t.done
	return pid, err
}

// installFilter applies to the calling thread. Apart from connect, its rules are those of the
// preload library's filter.c.
func installFilter() (listener int, err error) {
	const number, architecture, firstArgument = 0, 4, 16 // offsets in struct seccomp_data
	load := func(offset uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
	}
	jump := func(test uint16, value uint32, yes, no uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | test | unix.BPF_K, K: value, Jt: yes, Jf: no}
	}
	result := func(action uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: action}
	}
	fail := func(errno unix.Errno) unix.SockFilter { return result(unix.SECCOMP_RET_ERRNO | uint32(errno)) }
	native := map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]
	rules := []unix.SockFilter{
		load(architecture), jump(unix.BPF_JEQ, native, 1, 0), fail(unix.ENOSYS),
		load(number), jump(unix.BPF_JEQ, unix.SYS_IO_URING_SETUP, 0, 1), fail(unix.ENOSYS),
		jump(unix.BPF_JEQ, unix.SYS_CONNECT, 0, 1), result(unix.SECCOMP_RET_USER_NOTIF),
		jump(unix.BPF_JEQ, unix.SYS_SENDMSG, 0, 2), load(firstArgument + 2*8), jump(unix.BPF_JSET, unix.MSG_FASTOPEN, 4, 5),
		jump(unix.BPF_JEQ, unix.SYS_SENDTO, 0, 4), load(firstArgument + 5*8),
		jump(unix.BPF_JEQ, unix.SizeofSockaddrInet4, 1, 0), jump(unix.BPF_JEQ, unix.SizeofSockaddrInet6, 0, 1),
		fail(unix.ENETUNREACH),
		result(unix.SECCOMP_RET_ALLOW),
	}
	program := unix.SockFprog{Len: uint16(len(rules)), Filter: &rules[0]}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_NEW_LISTENER, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, fmt.Errorf("keeping it off the real network needs the seccomp notifications of Linux 5.5: %w", errno)
	}
	return int(fd), nil
}

// notification is struct seccomp_notif.
type notification struct {
	id   uint64
	pid  uint32
	_    [20]byte
	args [6]uint64
}

// response is struct seccomp_notif_resp.
type response struct {
	id    uint64
	_     int64
	errno int32
	flags uint32
}

// receive returns the call that has made the listener readable, unless it was abandoned.
func (t *filteredThread) receive() (n notification, ok bool) {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(t.listener), unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&n)))
	return n, errno == 0
}

// respond lets a call continue or fail. It reports whether the caller was still waiting.
func (t *filteredThread) respond(n notification, allow bool) bool {
	r := response{id: n.id, errno: -int32(unix.ECONNREFUSED)}
	if allow {
		r = response{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
	}
	for {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(t.listener), unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&r)))
		if errno != unix.EINTR {
			return errno == 0
		}
	}
}
