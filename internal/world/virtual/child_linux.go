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

// child is an operating system process. It belongs to no synctest bubble.
type child struct {
	pid int
	// Our ends of the socket pairs: one to the preload library, and the standard streams.
	control, in, out, errs int
	// numbers identify the child's ends; see socketNumber.
	numbers [socketCount]int64
	// untie releases the tie that kills its process group when this process exits.
	untie func()
}

// noChild stands for the process of an application that is being replayed.
var noChild = child{control: -1, in: -1, out: -1, errs: -1}

// socketCount is the number of socket pairs per child.
const socketCount = libraryLines

// startChild creates the socket pairs and calls start with the child's ends.
func startChild(start func(far [socketCount]int) (pid int, err error)) (child, error) {
	near, far, err := socketPairs()
	if err != nil {
		return child{}, err
	}
	defer closeAll(far[:])
	pid, err := start(far)
	if err != nil {
		closeAll(near[:])
		return child{}, err
	}
	c := child{pid: pid, control: near[0], in: near[1], out: near[2], errs: near[3], untie: proc.Tie(pid)}
	for i, fd := range far {
		c.numbers[i] = socketNumber(fd)
	}
	return c, nil
}

// answer sends an answer to the library. If the process has exited, the next read reports it.
func (c child) answer(a answer) error {
	if err := syscall.Sendmsg(c.control, a.bytes(), nil, nil, syscall.MSG_NOSIGNAL); err != nil && !errors.Is(err, syscall.EPIPE) {
		return fmt.Errorf("answer the program: %w", err)
	}
	return nil
}

// reap kills the process and its group, waits for it to exit, and closes its sockets.
func (c child) reap() {
	_, _ = syscall.Kill(-c.pid, syscall.SIGKILL), syscall.Kill(c.pid, syscall.SIGKILL)
	for {
		if _, err := syscall.Wait4(c.pid, nil, 0, nil); !errors.Is(err, syscall.EINTR) {
			break
		}
	}
	closeAll([]int{c.control, c.in, c.out, c.errs})
	c.untie()
}

// socketPairs returns our ends and the child's ends of new socket pairs.
func socketPairs() (near, far [socketCount]int, err error) {
	for i := range near {
		if near[i], far[i], err = socketPair(); err != nil {
			closeAll(near[:i])
			closeAll(far[:i])
			return near, far, err
		}
	}
	return near, far, setReadTimeout(near[0])
}

func socketPair() (near, far int, err error) {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return -1, -1, err
	}
	return pair[0], pair[1], nil
}

// setReadTimeout makes reads from the library time out, so that the watchdog can check a silent program.
func setReadTimeout(fd int) error {
	wait := syscall.NsecToTimeval(int64(checkInterval))
	return syscall.SetsockoptTimeval(fd, syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &wait)
}

func closeAll(fds []int) {
	for _, fd := range fds {
		_ = syscall.Close(fd)
	}
}

// noRandomAddresses is ADDR_NO_RANDOMIZE of personality(2).
const noRandomAddresses = 0x0040000

// spawn starts the program in its own process group, with a parent-death signal, and without address
// randomization, since programs sort by address. The last two belong to the starting thread, which
// the Go runtime keeps alive.
func (p *Program) spawn(files preloadFiles, far [socketCount]int) (int, error) {
	path, err := p.executable()
	if err != nil {
		return 0, err
	}
	env, inherited := p.environment(files), inheritedFiles(far)
	if p.Application != nil {
		skipShortPIDs()
		l, err := listen()
		if err != nil {
			return 0, err
		}
		env, inherited = append(env, "HOLDFAST_APPLICATION="+l.name), inherited[:3]
		if files := userFiles(); files != "" {
			env = append(env, "HOLDFAST_INHERITED="+files)
		}
		if p.Application.Service {
			env = append(env, "HOLDFAST_SERVICE=1")
		}
	}
	args := p.Args
	switch {
	case p.Application != nil: // it starts in a shell, whose library finds its static programs
	case filepath.Base(path) == "go":
		return 0, unable("the go command runs the adapter in a child process: make an executable with go build")
	case p.IsLauncher:
		env = append(env, "HOLDFAST_LAUNCHER=1")
	default:
		path, args = withHost(path, args)
	}
	return forkExec(path, args, p.Dir, env, inherited)
}

func (p *Program) executable() (string, error) {
	path := p.Args[0]
	if strings.Contains(path, "/") && !filepath.IsAbs(path) {
		path = filepath.Join(p.Dir, path)
	}
	return exec.LookPath(path)
}

// inheritedFiles returns a new process's standard streams, followed by its socket to the simulator.
func inheritedFiles(far [socketCount]int) []uintptr {
	return []uintptr{uintptr(far[1]), uintptr(far[2]), uintptr(far[3]), uintptr(far[0])}
}

func forkExec(path string, args []string, dir string, env []string, inherited []uintptr) (int, error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before, _, errno := syscall.RawSyscall(syscall.SYS_PERSONALITY, 0xffffffff, 0, 0)
	if errno == 0 { // a container may forbid this, and most programs are deterministic anyway
		_, _, _ = syscall.RawSyscall(syscall.SYS_PERSONALITY, before|noRandomAddresses, 0, 0)
		defer func() { _, _, _ = syscall.RawSyscall(syscall.SYS_PERSONALITY, before, 0, 0) }()
	}
	return syscall.ForkExec(path, args, &syscall.ProcAttr{
		Dir: dir, Env: env, Files: inherited,
		Sys: &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL},
	})
}

// jvmOptions turn off the counters for jstat, a memory-mapped file that copies would share, and the
// timers that wake an idle JVM five times a second. They also seed ThreadLocalRandom and SplittableRandom from the
// system. By default the clock seeds them, so that a worker that starts late could not be a copy.
const jvmOptions = "-XX:-UsePerfData -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions " +
	"-XX:GuaranteedSafepointInterval=0 -Djava.util.secureRandomSeed=true"

// newerJVMOptions are unknown to old JDKs. Java 8 ignores them only in the variable that it reads after jvmOptions.
const newerJVMOptions = "-XX:AsyncDeflationInterval=0"

// environment returns this process's environment, plus the program's variables and those that enable
// virtual time.
func (p *Program) environment(files preloadFiles) []string {
	env := slices.Clone(p.Env)
	if !p.OnlyEnv {
		env = append(os.Environ(), env...)
	}
	add := func(name, suffix string) {
		before := ""
		for _, pair := range env {
			if value, ok := strings.CutPrefix(pair, name+"="); ok {
				before = value
			}
		}
		env = append(env, name+"="+strings.TrimSpace(before+" "+suffix))
	}
	add("NODE_OPTIONS", `--require "`+strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(files.script)+`"`) // node supports no other escapes
	if !strings.ContainsAny(files.rubyScript, " \t\n") {                                                   // RUBYOPT has no quotes
		add("RUBYOPT", "-r"+files.rubyScript)
	}
	add("JAVA_TOOL_OPTIONS", jvmOptions)
	add("_JAVA_OPTIONS", newerJVMOptions)
	if p.Application == nil { // no thread may wait for a stopped compiler, and this overrides -Xbatch
		add("_JAVA_OPTIONS", "-XX:+BackgroundCompilation")
	}
	env = append(env, "HOLDFAST_SIMULATOR=3", "LD_PRELOAD="+files.library, "PYTHONHASHSEED=0")
	return (&exec.Cmd{Env: env}).Environ() // removes duplicates, keeping the last
}
