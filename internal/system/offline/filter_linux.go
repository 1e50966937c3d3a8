package offline

import (
	"errors"
	"os"
	"runtime"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/holdfast-io/holdfast/internal/system/goroutines"
	"github.com/holdfast-io/holdfast/internal/system/seccomp"
)

// install filters all threads, and reports whether it could. That needs Linux 5.7, and no other listener, such as a
// container's.
func install() bool {
	if seccomp.Native == 0 {
		return false
	}
	listener, err := seccomp.Install([]unix.SockFilter{
		seccomp.Load(seccomp.Architecture), seccomp.Jump(unix.BPF_JEQ, seccomp.Native, 0, 3),
		seccomp.Load(seccomp.Number), seccomp.Jump(unix.BPF_JEQ, unix.SYS_CONNECT, 0, 1),
		seccomp.Return(unix.SECCOMP_RET_USER_NOTIF),
		seccomp.Return(unix.SECCOMP_RET_ALLOW),
	}, unix.SECCOMP_FILTER_FLAG_TSYNC|unix.SECCOMP_FILTER_FLAG_TSYNC_ESRCH)
	if err != nil {
		return false
	}
	go answer(listener) // it lives as long as the filter
	return true
}

func answer(listener seccomp.Listener) {
	held := map[uint64]bool{}
	for {
		call, err := listener.Receive()
		switch {
		case errors.Is(err, unix.ENOENT), errors.Is(err, unix.EINTR): // a signal has interrupted either side
		case err != nil:
			panic("holdfast: receive from the filter of connections: " + err.Error())
		case isOwnStream(call) && isSimulationConnecting(held):
			select {
			case blocked <- destination(call):
			default: // the first one ends the simulation
			}
		default:
			if ownSocketKind(call) == unix.SOCK_DGRAM && isSimulationConnecting(map[uint64]bool{}) {
				_ = unix.Shutdown(int(int32(call.Args[0])), unix.SHUT_WR) // it takes effect despite its error
			}
			listener.Respond(call, true)
		}
	}
}

// isOwnStream reports whether this process connects a stream socket. Connecting a datagram socket is the usual way to
// find the machine's own address for a token, so such a socket is only kept from sending.
func isOwnStream(call seccomp.Call) bool {
	kind := ownSocketKind(call)
	return kind != 0 && kind != unix.SOCK_DGRAM
}

// ownSocketKind returns the type of the socket that this process connects, or 0 if the call is another's.
func ownSocketKind(call seccomp.Call) int {
	if unix.Tgkill(os.Getpid(), int(call.Thread), 0) != nil {
		return 0
	}
	kind, _ := unix.GetsockoptInt(int(int32(call.Args[0])), unix.SOL_SOCKET, unix.SO_TYPE) // 0 if it is none
	return kind
}

// isSimulationConnecting reports whether a goroutine in a bubble is in a call of connect. Go does not show which
// goroutine a thread runs. held has those whose calls are blocked for good, and gets this one.
func isSimulationConnecting(held map[uint64]bool) bool {
	isConnect := func(f runtime.Frame) bool {
		return f.Function == "syscall.connect" || f.Function == "golang.org/x/sys/unix.connect"
	}
	for id, g := range goroutines.Live() {
		if g.Bubble != "" && !held[id] && slices.ContainsFunc(g.Frames(), isConnect) {
			held[id] = true
			return true
		}
	}
	return false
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
