package virtual

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	proc "github.com/holdfast-io/holdfast/internal/system/child"
)

// child is a process as the kernel has it. It belongs to no bubble.
type child struct {
	pid int
	// The near ends of pairs of sockets: the conversation with the library, and the standard
	// streams.
	library, in, out, errs int
	// cut ends what ties its group to this process.
	cut func()
}

// lines is how many pairs that are, as in library/turns.h.
const lines = 4

// connected makes a process that is given the far ends.
func connected(start func(far [lines]int) (pid int, err error)) (child, error) {
	near, far, err := pairs()
	if err != nil {
		return child{}, err
	}
	defer closeAll(far[:])
	pid, err := start(far)
	if err != nil {
		closeAll(near[:])
		return child{}, err
	}
	return child{pid: pid, library: near[0], in: near[1], out: near[2], errs: near[3], cut: proc.Tie(pid)}, nil
}

// answer answers the library. That it has ended is seen by who listens next.
func (c child) answer(a answer) error {
	if err := syscall.Sendmsg(c.library, a.bytes(), nil, nil, syscall.MSG_NOSIGNAL); err != nil && !errors.Is(err, syscall.EPIPE) {
		return fmt.Errorf("answer the program: %w", err)
	}
	return nil
}

// reap ends the process with all that it has started, and waits for that.
func (c child) reap() {
	_, _ = syscall.Kill(-c.pid, syscall.SIGKILL), syscall.Kill(c.pid, syscall.SIGKILL)
	for {
		if _, err := syscall.Wait4(c.pid, nil, 0, nil); !errors.Is(err, syscall.EINTR) {
			break
		}
	}
	closeAll([]int{c.library, c.in, c.out, c.errs})
	c.cut()
}

// pairs makes the pairs of sockets.
func pairs() (near, far [lines]int, err error) {
	for i := range near {
		two, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
		if err != nil {
			closeAll(near[:i])
			closeAll(far[:i])
			return near, far, err
		}
		near[i], far[i] = two[0], two[1]
	}
	return near, far, setGlance(near[0])
}

// setGlance makes reads from the library time out, so that a silent program is examined.
func setGlance(fd int) error {
	wait := syscall.NsecToTimeval(int64(glance))
	return syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &wait)
}

func closeAll(fds []int) {
	for _, fd := range fds {
		_ = syscall.Close(fd)
	}
}

// noRandomAddresses is ADDR_NO_RANDOMIZE of personality(2).
const noRandomAddresses = 0x0040000

// spawn starts the process: in a group of its own, with memory at the same addresses every
// time, since programs sort by them, and so that it dies with this one. Both follow the
// thread that starts it. Threads of the runtime stay.
func (p *Program) spawn(files preload, far [lines]int) (int, error) {
	path := p.Args[0]
	if strings.Contains(path, "/") && !filepath.IsAbs(path) {
		path = filepath.Join(p.Dir, path)
	}
	path, err := exec.LookPath(path)
	if err != nil {
		return 0, err
	}
	env, inherited := p.environment(files), inheritance(far)
	if p.Application != nil {
		l, err := listen()
		if err != nil {
			return 0, err
		}
		env, inherited = append(env, "HOLDFAST_APPLICATION="+l.name), inherited[:3]
	}
	return forkExec(path, p.Args, p.Dir, env, inherited)
}

// inheritance returns the standard streams of a new process, and then its line to the simulator.
func inheritance(far [lines]int) []uintptr {
	return []uintptr{uintptr(far[1]), uintptr(far[2]), uintptr(far[3]), uintptr(far[0])}
}

func forkExec(path string, args []string, dir string, env []string, inherited []uintptr) (int, error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before, _, errno := syscall.RawSyscall(syscall.SYS_PERSONALITY, 0xffffffff, 0, 0)
	if errno == 0 { // a container may forbid the change, and most programs repeat without it
		_, _, _ = syscall.RawSyscall(syscall.SYS_PERSONALITY, before|noRandomAddresses, 0, 0)
		defer func() { _, _, _ = syscall.RawSyscall(syscall.SYS_PERSONALITY, before, 0, 0) }()
	}
	return syscall.ForkExec(path, args, &syscall.ProcAttr{
		Dir: dir, Env: env, Files: inherited,
		Sys: &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL},
	})
}

// environment is that of this process with the program's own, and what leads into virtual time.
func (p *Program) environment(files preload) []string {
	env := slices.Concat(os.Environ(), p.Env)
	add := func(name, words string) {
		before := ""
		for _, pair := range env {
			if value, ok := strings.CutPrefix(pair, name+"="); ok {
				before = value
			}
		}
		env = append(env, name+"="+strings.TrimSpace(before+" "+words))
	}
	add("NODE_OPTIONS", `--require "`+strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(files.script)+`"`) // node knows no other escapes
	// The counters for jstat are a file in memory, which copies would share.
	add("JAVA_TOOL_OPTIONS", "-XX:-UsePerfData")
	env = append(env, "HOLDFAST_SIMULATOR=3", "LD_PRELOAD="+files.library, "PYTHONHASHSEED=0")
	return (&exec.Cmd{Env: env}).Environ() // of two with one name the last counts
}
