package virtual

import (
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A hand-over uses raw system calls, which Go's scheduler does not see. The kernel often runs the program in the middle
// of a call that wakes it. In an ordinary call, Go's monitor would then pass the processor to another thread and back,
// and wake every 20 microseconds afterwards. That costs more than most programs need to respond.

// briefWait is how long a wait for a program stays raw. The scheduler interrupts it every 10 ms, so that other
// goroutines can run.
const briefWait = 50 * time.Millisecond

func readable(fd int) unix.PollFd { return unix.PollFd{Fd: int32(fd), Events: unix.POLLIN} }

// poll waits for an event of the descriptors, and reports whether there is one. If it fails, it marks all of them as
// readable.
func poll(fds []unix.PollFd, wait time.Duration) (found bool) {
	left := unix.NsecToTimespec(int64(wait)) // the kernel counts it down
	n, errno := pollOnce(fds, &left)
	for errno == syscall.EINTR {
		n, errno = pollOnce(fds, &left)
	}
	for i := 0; errno != 0 && i < len(fds); i++ {
		fds[i].Revents = unix.POLLIN
	}
	return errno == 0 && n > 0
}

// pollOnce is not inlined, because its start is where the scheduler can preempt the wait.
//
//go:noinline
func pollOnce(fds []unix.PollFd, wait *unix.Timespec) (uintptr, syscall.Errno) {
	n, _, errno := syscall.RawSyscall6(unix.SYS_PPOLL,
		uintptr(unsafe.Pointer(&fds[0])), uintptr(len(fds)), uintptr(unsafe.Pointer(wait)), 0, 0, 0)
	return n, errno
}

// sendNow writes as much as a socket holds, without waiting.
func sendNow(fd int, b []byte) (int, error) {
	return transfer(syscall.SYS_SENDTO, fd, b, syscall.MSG_NOSIGNAL)
}

// receiveNow reads what a socket has, without waiting.
func receiveNow(fd int, b []byte) (int, error) { return transfer(syscall.SYS_RECVFROM, fd, b, 0) }

func transfer(call uintptr, fd int, b []byte, flags uintptr) (int, error) {
	n, _, errno := syscall.RawSyscall6(call,
		uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)), flags|syscall.MSG_DONTWAIT, 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}

// receiveSoon reads a message and its control data from a socket with a read timeout. Only a long wait is an ordinary
// system call.
func receiveSoon(fd int, b, oob []byte) (n, oobn int, err error) {
	if !poll([]unix.PollFd{readable(fd)}, briefWait) {
		n, oobn, _, _, err = syscall.Recvmsg(fd, b, oob, syscall.MSG_CMSG_CLOEXEC)
		return n, oobn, err
	}
	part := syscall.Iovec{Base: &b[0]}
	part.SetLen(len(b))
	message := syscall.Msghdr{Iov: &part, Iovlen: 1, Control: unsafe.SliceData(oob)}
	message.SetControllen(len(oob))
	size, _, errno := syscall.RawSyscall(syscall.SYS_RECVMSG,
		uintptr(fd), uintptr(unsafe.Pointer(&message)), syscall.MSG_CMSG_CLOEXEC)
	if errno != 0 {
		return 0, 0, errno
	}
	return int(size), int(message.Controllen), nil
}
