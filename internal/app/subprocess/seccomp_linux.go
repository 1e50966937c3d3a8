package subprocess

import (
	"fmt"
	"runtime"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/system/seccomp"
)

// filteredThread starts processes whose every connect call waits for this process's permission.
// They inherit the thread's seccomp filter; see seccomp_unotify(2).
type filteredThread struct {
	// Mutex is held by the command that answers the notifications.
	sync.Mutex
	work chan func()
	done chan struct{}
	// listener receives the notifications. It is 0 until the filter is installed.
	listener seccomp.Listener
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
func installFilter() (listener seccomp.Listener, err error) {
	const number, architecture, firstArgument = seccomp.Number, seccomp.Architecture, seccomp.FirstArgument
	load, jump, result := seccomp.Load, seccomp.Jump, seccomp.Return
	fail := func(errno unix.Errno) unix.SockFilter { return result(unix.SECCOMP_RET_ERRNO | uint32(errno)) }
	rules := []unix.SockFilter{
		load(architecture), jump(unix.BPF_JEQ, seccomp.Native, 1, 0), fail(unix.ENOSYS),
		load(number), jump(unix.BPF_JEQ, unix.SYS_IO_URING_SETUP, 0, 1), fail(unix.ENOSYS),
		jump(unix.BPF_JEQ, unix.SYS_CONNECT, 0, 1), result(unix.SECCOMP_RET_USER_NOTIF),
		jump(unix.BPF_JEQ, unix.SYS_SENDMSG, 0, 2), load(firstArgument + 2*8), jump(unix.BPF_JSET, unix.MSG_FASTOPEN, 4, 5),
		jump(unix.BPF_JEQ, unix.SYS_SENDTO, 0, 4), load(firstArgument + 5*8),
		jump(unix.BPF_JEQ, unix.SizeofSockaddrInet4, 1, 0), jump(unix.BPF_JEQ, unix.SizeofSockaddrInet6, 0, 1),
		fail(unix.ENETUNREACH),
		result(unix.SECCOMP_RET_ALLOW),
	}
	if listener, err = seccomp.Install(rules, 0); err != nil {
		return 0, fmt.Errorf("keeping it off the real network needs the seccomp notifications of Linux 5.5: %w", err)
	}
	return listener, nil
}
