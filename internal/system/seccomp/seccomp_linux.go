package seccomp

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Offsets in struct seccomp_data. CallerHigh has the upper half of the calling instruction's address.
const Number, Architecture, CallerHigh, FirstArgument = 0, 4, 12, 16

// Native is the value at [Architecture] for this program's calls, or 0 if it is not known.
var Native = map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]

// Load returns the instruction that loads a word of struct seccomp_data.
func Load(offset uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
}

// Jump returns the instruction that tests the loaded word, and skips yes or no instructions.
func Jump(test uint16, value uint32, yes, no uint8) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | test | unix.BPF_K, K: value, Jt: yes, Jf: no}
}

// Return returns the instruction that ends a filter with an action.
func Return(action uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: action}
}

// Listener is the file descriptor that receives the calls of a filter.
type Listener int

// Install applies a filter to the calling thread, or as the flags say. It cannot be removed, and children inherit it.
func Install(rules []unix.SockFilter, flags uintptr) (Listener, error) {
	runtime.LockOSThread() // both calls must be made by one thread
	defer runtime.UnlockOSThread()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	program := unix.SockFprog{Len: uint16(len(rules)), Filter: &rules[0]}
	flags |= unix.SECCOMP_FILTER_FLAG_NEW_LISTENER
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, errno
	}
	return Listener(fd), nil
}

// Call is a system call that waits for an answer. It is struct seccomp_notif.
type Call struct {
	id     uint64
	Thread uint32
	_      [20]byte
	Args   [6]uint64
}

// response is struct seccomp_notif_resp.
type response struct {
	id    uint64
	_     int64
	errno int32
	flags uint32
}

// Receive waits for a call. It fails with ENOENT if the call was abandoned.
func (l Listener) Receive() (c Call, err error) {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(l), unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&c)))
	if errno != 0 {
		return c, errno
	}
	return c, nil
}

// Respond lets a call continue, or fail with ECONNREFUSED. It reports whether the caller was still waiting.
func (l Listener) Respond(c Call, allow bool) bool {
	r := response{id: c.id, errno: -int32(unix.ECONNREFUSED)}
	if allow {
		r = response{id: c.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
	}
	for {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(l), unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&r)))
		if errno != unix.EINTR {
			return errno == 0
		}
	}
}

// Address returns the destination of a call of connect: an IP address, the path of a Unix socket, or neither.
func (c Call) Address() (ip netip.AddrPort, path string, err error) {
	pointer, length := c.Args[1], c.Args[2]
	memory, err := os.Open(fmt.Sprint("/proc/", c.Thread, "/mem"))
	if err != nil {
		return ip, "", err
	}
	defer memory.Close()
	var b [unix.SizeofSockaddrAny]byte
	if _, err := memory.ReadAt(b[:min(uint32(length), uint32(len(b)))], int64(pointer)); err != nil {
		return ip, "", err
	}
	port := binary.BigEndian.Uint16(b[2:])
	switch binary.NativeEndian.Uint16(b[:]) {
	case unix.AF_INET:
		ip = netip.AddrPortFrom(netip.AddrFrom4([4]byte(b[4:])), port)
	case unix.AF_INET6:
		ip = netip.AddrPortFrom(netip.AddrFrom16([16]byte(b[8:])).Unmap(), port)
	case unix.AF_UNIX:
		if b[2] == 0 { // an abstract address
			b[2] = '@'
		}
		path = unix.ByteSliceToString(b[2:])
	}
	return ip, path, nil
}
