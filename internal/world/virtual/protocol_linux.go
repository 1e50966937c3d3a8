package virtual

import (
	"errors"
	"fmt"
	"runtime"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

//go:generate go run ./cmd/protocolgen

// question is a message from the preload library, and answer the reply; see library/turns.h.
// The numbers in them are in protocol_numbers.go.
type question struct{ what, a, b int64 }
type answer struct{ now, ahead, order, seed, signal int64 }

// features explains the values of enum feature in library/turns.h.
var features = []string{
	featurePosixTimer: "a POSIX timer (timer_create) expired: use timerfd, setitimer or the timeout of a wait",
	featureBlockedAlarm: "SIGALRM is due, and it is delivered only to a main thread that does not block it: " +
		"handle it there, without sigwait or signalfd",
	featureUntrappedCalls: "the system calls of a Go program or a statically linked one cannot be intercepted here: " +
		"on x86-64 that needs Linux 5.11 or later, and on arm64 an executable with section headers",
	featureUnloadableProgram: "a statically linked program could not be loaded: " +
		"that needs a position-independent /bin/sh, and free memory at the program's addresses",
	featureForeignProgram: "it starts an executable that was not built for " + runtime.GOARCH,
}

const questionSize = int(unsafe.Sizeof(question{}))

func (q *question) bytes() []byte { return unsafe.Slice((*byte)(unsafe.Pointer(q)), questionSize) }
func (a *answer) bytes() []byte   { return unsafe.Slice((*byte)(unsafe.Pointer(a)), unsafe.Sizeof(*a)) }

// receive waits for the program's next question. Virtual time does not advance meanwhile.
func (p *Process) receive(w *watchdog) (q question, fd int, err error) {
	if q, fd, err = receiveQuestion(p.control, w); errors.Is(err, errClosed) {
		if err = awaitExit(w); err == nil {
			err = p.exitError()
		}
	}
	return q, fd, err
}

var errClosed = errors.New("the program has closed its connection to the simulator")

func receiveQuestion(control int, w *watchdog) (q question, fd int, err error) {
	oob := make([]byte, syscall.CmsgSpace(4))
	if err := w.begin(); err != nil {
		return q, -1, err
	}
	for {
		n, rights, err := receiveSoon(control, q.bytes(), oob)
		switch {
		case errors.Is(err, syscall.EINTR):
		case errors.Is(err, syscall.EAGAIN):
			if err := w.check(); err != nil {
				return q, -1, err
			}
		case err != nil || n != questionSize:
			return q, -1, errClosed
		case rights == 0:
			w.contacted = true
			return q, -1, nil
		default:
			fd, err := parseDescriptor(oob[:rights])
			return q, fd, err
		}
	}
}

// parseDescriptor returns the file descriptor that was sent with a question.
func parseDescriptor(rights []byte) (int, error) {
	all, err := syscall.ParseSocketControlMessage(rights)
	if err != nil || len(all) == 0 {
		return -1, fmt.Errorf("receive a connection from the program: %w", err)
	}
	fds, err := syscall.ParseUnixRights(&all[0])
	if err != nil || len(fds) == 0 {
		return -1, fmt.Errorf("receive a connection from the program: %w", err)
	}
	return fds[0], nil
}

// awaitExit waits for the end of a program whose connection has closed. It may instead go on without that connection.
func awaitExit(w *watchdog) error {
	const pause = time.Millisecond // an exit closes the connection just before it can be seen
	for waited := pause; !hasExited(w.pid); waited += pause {
		length := unix.NsecToTimespec(int64(pause))
		_ = unix.Nanosleep(&length, nil) // package time is virtual here
		if waited%checkInterval != 0 {
			continue
		}
		if err := w.check(); errors.Is(err, ErrUnable) || errors.Is(err, ErrBusy) {
			return unable("it has closed or replaced file descriptor 3, which connects it to the simulator")
		} else if err != nil {
			return err
		}
	}
	return nil
}

// exitError describes how the program exited, with the end of its standard error. It does not reap it.
func (p *Process) exitError() error {
	_, _ = p.flush()
	status, signal := exitStatus(p.pid)
	if signal != 0 {
		status = -1
	}
	return &Exit{Status: status, Stderr: p.errTail.text(), text: describeExit(p.pid) + p.errTail.String()}
}

// describeExit waits for a child to exit, and describes how it did.
func describeExit(pid int) string {
	switch status, signal := exitStatus(pid); {
	case signal != 0:
		return fmt.Sprintf("it was terminated by signal %v", signal)
	case status >= 0:
		return fmt.Sprintf("it exited unexpectedly (exit status %d)", status)
	}
	return "it exited unexpectedly"
}

// exitStatus waits for a child to exit, without reaping it. The status is -1 if it has none.
func exitStatus(pid int) (int, syscall.Signal) {
	var info [128]byte // siginfo_t
	const exited, byPid, leave = 0x4, 1, 0x1000000
	_, _, errno := syscall.Syscall6(syscall.SYS_WAITID, byPid, uintptr(pid), uintptr(unsafe.Pointer(&info[0])), exited|leave, 0, 0)
	code, status := *(*int32)(unsafe.Pointer(&info[8])), *(*int32)(unsafe.Pointer(&info[24]))
	switch {
	case errno != 0:
		return -1, 0
	case code == 1: // CLD_EXITED
		return int(status), 0
	}
	return -1, syscall.Signal(status)
}
