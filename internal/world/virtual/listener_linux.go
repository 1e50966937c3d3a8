package virtual

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

// listener accepts the connections from the processes of all applications.
type listener struct {
	name string
	fd   int

	mu       sync.Mutex
	accepted map[int]int // by process ID
}

var listen = sync.OnceValues(func() (*listener, error) {
	// The name is part of a program's environment, whose length decides memory addresses. The
	// clock and the process ID differ where the random source has been seeded.
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_REALTIME, &now)
	l := &listener{name: fmt.Sprintf("holdfast-%08x-%016x", os.Getpid(), rand.Uint64()^uint64(now.Nano())), accepted: map[int]int{}}
	var err error
	if l.fd, err = unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0); err != nil {
		return nil, err
	}
	// As a subreaper, this process can reap the children of a program that it has killed.
	return l, errors.Join(unix.Bind(l.fd, &unix.SockaddrUnix{Name: "@" + l.name}), unix.Listen(l.fd, unix.SOMAXCONN),
		unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0))
})

// acceptInterval is how long to wait for a connection before checking that its process lives.
const acceptInterval = 5 * time.Millisecond

// accept returns the connection of a process, or -1 if none arrives in time.
func accept(pid int, timeout time.Duration) (int, error) {
	l, err := listen()
	if err != nil {
		return -1, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, ok := l.accepted[pid]; !ok {
		poll([]unix.PollFd{readable(l.fd)}, timeout)
		l.acceptAll(pid)
	}
	fd, ok := l.accepted[pid]
	if !ok {
		return -1, nil
	}
	delete(l.accepted, pid)
	return fd, setReadTimeout(fd)
}

// acceptAll accepts pending connections up to the first from wanted, which connects again after an exec.
func (l *listener) acceptAll(wanted int) {
	for pid, fd := range l.accepted { // killed before their first turn
		if state(pid) == 0 {
			_ = unix.Close(fd)
			delete(l.accepted, pid)
		}
	}
	for {
		fd, _, err := unix.Accept4(l.fd, unix.SOCK_CLOEXEC)
		if err != nil {
			return
		}
		peer, err := unix.GetsockoptUcred(fd, unix.SOL_SOCKET, unix.SO_PEERCRED)
		if err != nil || l.accepted[int(peer.Pid)] != 0 || int(peer.Uid) != os.Geteuid() && os.Geteuid() != 0 {
			_ = unix.Close(fd)
			continue
		}
		l.accepted[int(peer.Pid)] = fd
		if int(peer.Pid) == wanted {
			return
		}
	}
}

// state returns the state letter of a process, or 0 if it does not exist. It is Z only when all
// of its threads have exited, so that its parent can reap it.
func state(pid int) byte {
	stat, _ := proc.TaskOf(pid).Stat()
	if stat.State == 'Z' && stat.Threads != 1 {
		return 'R'
	}
	return stat.State
}

func hasExited(pid int) bool {
	s := state(pid)
	return s == 'Z' || s == 0
}

// exitedNormally reports whether an unreaped process exited rather than being killed by a signal.
func exitedNormally(pid int) bool {
	stat, err := proc.TaskOf(pid).Stat()
	return err == nil && stat.WaitStatus >= 0 && syscall.WaitStatus(stat.WaitStatus).Exited()
}
