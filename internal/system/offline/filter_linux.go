package offline

import (
	"errors"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/system/goroutines"
	"github.com/holdfast-io/holdfast/internal/system/seccomp"
)

// install filters all threads, and reports whether it could. That needs Linux 5.7, and no listener of other software,
// such as a container's.
func install() bool {
	if seccomp.Native == 0 {
		return false
	}
	listener, err := seccomp.Install(rules(), unix.SECCOMP_FILTER_FLAG_TSYNC|unix.SECCOMP_FILTER_FLAG_TSYNC_ESRCH)
	if errors.Is(err, unix.EBUSY) {
		return shareInheritedFilter()
	}
	if err != nil {
		return false
	}
	go answer(listener) // it lives as long as the filter
	return true
}

// rules returns a filter whose calls of connect wait for an answer. Go's code is in the first 4 GiB unless it is
// position-independent, and shared libraries are not. So most other programs do not depend on this process's answers.
func rules() []unix.SockFilter {
	lastPage := uint32(0) // in units of 4 GiB
	if uint64(reflect.ValueOf(unix.Connect).Pointer())>>32 > 0 {
		lastPage = ^uint32(0)
	}
	return []unix.SockFilter{
		seccomp.Load(seccomp.Architecture), seccomp.Jump(unix.BPF_JEQ, seccomp.Native, 0, 5),
		seccomp.Load(seccomp.Number), seccomp.Jump(unix.BPF_JEQ, unix.SYS_CONNECT, 0, 3),
		seccomp.Load(seccomp.CallerHigh), seccomp.Jump(unix.BPF_JGT, lastPage, 1, 0),
		seccomp.Return(unix.SECCOMP_RET_USER_NOTIF),
		seccomp.Return(unix.SECCOMP_RET_ALLOW),
	}
}

func answer(listener seccomp.Listener) {
	for {
		call, err := listener.Receive()
		switch {
		case errors.Is(err, unix.ENOENT), errors.Is(err, unix.EINTR): // a signal has interrupted either side
		case err != nil:
			panic("holdfast: receive from the filter of connections: " + err.Error())
		case unix.Tgkill(os.Getpid(), int(call.Thread), 0) != nil:
			go answerDescendant(listener, call) // it ends with the descendant's reply or exit
		case admit(call):
			listener.Respond(call, true)
		}
	}
}

// admit applies the policies to a call of this process, and reports whether the call may continue.
func admit(call seccomp.Call) bool {
	socket, address := int(int32(call.Args[0])), destination(call)
	kind, err := unix.GetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_TYPE)
	// A lookup changes nothing, and without it a connection to a host name would fail unnoticed.
	isLookup := kind == unix.SOCK_DGRAM && strings.HasSuffix(address, ":53")
	if err != nil || isLookup || strings.HasPrefix(address, deciderPrefix) {
		return true
	}
	policy, isViolated := violatedPolicy(address, func(g goroutines.Goroutine) bool { return isConnecting(g, socket) })
	if !isViolated {
		return true
	}
	// Connecting a datagram socket is the usual way to find the machine's own address for a token, so such a socket is
	// only kept from sending.
	if kind == unix.SOCK_DGRAM {
		_ = unix.Shutdown(socket, unix.SHUT_WR) // it takes effect despite its error
		return true
	}
	policy.Blocked(address)
	return false
}

// isConnecting reports whether a goroutine may be in the call of connect for a socket. Go does not show which goroutine
// a thread runs.
func isConnecting(g goroutines.Goroutine, socket int) bool {
	isConnect := func(f runtime.Frame) bool {
		return f.Function == "syscall.connect" || f.Function == "golang.org/x/sys/unix.connect"
	}
	descriptor, isShown := g.Argument("syscall.Syscall", 1)
	return slices.ContainsFunc(g.Frames(), isConnect) && (!isShown || descriptor == uint64(socket))
}

func destination(call seccomp.Call) string {
	switch ip, path, _ := call.Address(); {
	case ip.IsValid():
		return ip.String()
	case path != "":
		return path
	}
	return "an unknown address"
}
