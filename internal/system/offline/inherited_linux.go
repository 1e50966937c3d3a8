package offline

import (
	"encoding/binary"
	"errors"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/holdfast-io/holdfast/internal/system/child"
	"github.com/holdfast-io/holdfast/internal/system/seccomp"
)

// A process that has inherited a filter with a listener cannot install its own, and only that process can see its
// goroutines. So the owner of the listener lets it decide:
//
//	owner       receives a call  sends the call             continues the call if it is admitted
//	descendant  calls connect                   admits it

// deciderPrefix begins the address of the abstract socket on which a descendant decides. Its process ID follows.
const deciderPrefix = "@holdfast-offline-"

func deciderAddress(pid string) *net.UnixAddr {
	return &net.UnixAddr{Net: "unix", Name: deciderPrefix + pid}
}

// OwnsSocket reports whether a file descriptor is a socket of this package.
func OwnsSocket(fd int) bool {
	isDecider := func(address syscall.Sockaddr, _ error) bool {
		local, ok := address.(*syscall.SockaddrUnix)
		return ok && strings.HasPrefix(local.Name, deciderPrefix)
	}
	return isDecider(syscall.Getsockname(fd)) || isDecider(syscall.Getpeername(fd))
}

// question is the part of a [seccomp.Call] that a descendant gets. It replies with a bool.
type question struct {
	Thread uint32
	Args   [6]uint64
}

// shareInheritedFilter decides about this process's calls for the owner of the listener. It reports false if that owner
// does not ask, because it is other software.
func shareInheritedFilter() bool {
	decider, err := net.ListenUnix("unix", deciderAddress(strconv.Itoa(os.Getpid())))
	if err != nil {
		return false
	}
	var isAsked atomic.Bool
	go func() { // it lives as long as the filter
		for {
			owner, err := decider.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if err == nil {
				isAsked.Store(true)
				decide(owner)
			}
		}
	}()
	_ = syscall.Connect(-1, &syscall.SockaddrInet4{}) // it fails, but only after the owner's answer
	if !isAsked.Load() {
		_ = decider.Close() // nothing was written
	}
	return isAsked.Load()
}

func decide(owner net.Conn) {
	defer owner.Close()
	var q question
	if binary.Read(owner, binary.NativeEndian, &q) == nil {
		// Without the reply, the owner makes the call fail.
		_ = binary.Write(owner, binary.NativeEndian, admit(seccomp.Call{Thread: q.Thread, Args: q.Args}))
	}
}

// answerDescendant answers the call of another process, or leaves it blocked if that process wants so.
func answerDescendant(listener seccomp.Listener, call seccomp.Call) {
	if isAdmitted, err := ask(call); isAdmitted || err != nil {
		listener.Respond(call, err == nil)
	}
}

var processOfThread = regexp.MustCompile(`\nTgid:\s*(\d+)`)

// ask reports whether the process that has made a call admits it. A process that simulates nothing does not listen.
func ask(call seccomp.Call) (isAdmitted bool, err error) {
	status, _ := child.TaskOf(int(call.Thread)).Read("status") // the thread may have exited
	pid := processOfThread.FindSubmatch(status)
	if pid == nil {
		return true, nil
	}
	decider, err := net.DialUnix("unix", nil, deciderAddress(string(pid[1])))
	if errors.Is(err, syscall.ECONNREFUSED) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	defer decider.Close()
	if err := binary.Write(decider, binary.NativeEndian, question{call.Thread, call.Args}); err != nil {
		return false, err
	}
	err = binary.Read(decider, binary.NativeEndian, &isAdmitted)
	return isAdmitted, err
}
